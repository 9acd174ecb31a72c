/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.audited;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Convert;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import org.hibernate.envers.Audited;

/**
 * Entities that always look changed, because their tags lack {@code equals}. They have
 * their own package, so that other tests run without Envers.
 */
public final class Offers {

	private Offers() {
	}

	@Entity(name = "offer")
	public static class Offer {

		@Id
		public long id;

		@Version
		public long version;

		public long price;

		public long updates;

		@Convert(converter = TagsConverter.class)
		public Tags tags;

		@Transient
		public Runnable beforeUpdate = () -> {
		};

		@PreUpdate
		void count() {
			this.updates++;
			this.beforeUpdate.run();
		}

	}

	@Entity(name = "note")
	@Audited
	public static class Note {

		@Id
		public long id;

		public long words;

	}

	public static class Tags {

		public String text;

	}

	public static class TagsConverter implements AttributeConverter<Tags, String> {

		@Override
		public String convertToDatabaseColumn(Tags tags) {
			return tags.text;
		}

		@Override
		public Tags convertToEntityAttribute(String text) {
			Tags tags = new Tags();
			tags.text = text;
			return tags;
		}

	}

}
