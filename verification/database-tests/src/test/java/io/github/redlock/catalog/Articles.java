/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.catalog;

import java.util.ArrayList;
import java.util.List;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.AttributeOverride;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.PostUpdate;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.SecondaryTable;
import jakarta.persistence.Transient;
import org.hibernate.annotations.DynamicUpdate;

/** Entities that Hibernate writes in each flush, because a value lacks {@code equals}. */
public final class Articles {

	private Articles() {
	}

	public static class Keywords {

		String text = "";

	}

	public static class KeywordsConverter implements AttributeConverter<Keywords, String> {

		@Override
		public String convertToDatabaseColumn(Keywords keywords) {
			return keywords.text;
		}

		@Override
		public Keywords convertToEntityAttribute(String column) {
			Keywords keywords = new Keywords();
			keywords.text = column;
			return keywords;
		}

	}

	@Embeddable
	public static class Size {

		int width;

		void widen() {
			this.width++;
		}

	}

	@Entity(name = "supplier")
	public static class Supplier {

		@Id
		long id = 1;

	}

	@MappedSuperclass
	public abstract static class Base implements Article {

		@Id
		long id = 1;

		long sold;

		long updates;

		@Convert(converter = KeywordsConverter.class)
		Keywords keywords = new Keywords();

		@Embedded
		protected Size size = new Size();

		@ElementCollection(fetch = FetchType.EAGER)
		List<String> labels = new ArrayList<>();

		@ManyToOne
		Supplier supplier = new Supplier();

		@Transient
		int notifications;

		@PreUpdate
		void countUpdate() {
			this.updates++;
		}

		@PostUpdate
		void countNotification() {
			this.notifications++;
		}

		@Override
		public void sell() {
			this.sold++;
		}

		@Override
		public void describe() {
			this.keywords.text += "x";
		}

		@Override
		public void widen() {
			this.size.widen();
		}

		@Override
		public void label() {
			this.labels.add("new");
		}

		@Override
		public void dropSupplier() {
			this.supplier = null;
		}

		@Override
		public int notifications() {
			return this.notifications;
		}

	}

	@Entity(name = "book")
	public static class Book extends Base {

	}

	@Entity(name = "poster")
	@DynamicUpdate
	public static class Poster extends Base {

	}

	@Entity(name = "atlas")
	@SecondaryTable(name = "atlas_sales")
	@AttributeOverride(name = "sold", column = @Column(name = "sold", table = "atlas_sales"))
	public static class Atlas extends Base {

	}

	@Entity(name = "map")
	@Inheritance(strategy = InheritanceType.TABLE_PER_CLASS)
	public static class Chart extends Base {

	}

	@Entity(name = "road_map")
	public static class RoadChart extends Chart {

	}

}
