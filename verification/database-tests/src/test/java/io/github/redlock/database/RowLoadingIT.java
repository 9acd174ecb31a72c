/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.io.Serializable;
import java.util.List;
import java.util.stream.Stream;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import org.hibernate.annotations.SQLSelect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a lock reads older entities in batches only where that gives the same rows.
 */
class RowLoadingIT extends AbstractItemContract implements OnDatabase.H2 {

	@Override
	SpringApplicationBuilder application() {
		return super.application().initializers((GenericApplicationContext context) -> context.registerBean("shelves",
				PersistenceManagedTypes.class, () -> PersistenceManagedTypes.of(Item.class.getName(),
						Shelf.class.getName(), Country.class.getName(), Bin.class.getName()),
				(bean) -> bean.setPrimary(true)));
	}

	@Test
	void lockUsesCustomQueriesOfEntityAndCollection() {
		this.admin.batchUpdate("CREATE TABLE shelf (id INT PRIMARY KEY, label VARCHAR(9))",
				"CREATE TABLE shelf_size (shelf INT, sizes INT)", "INSERT INTO shelf VALUES (1, 'old'), (2, 'old')",
				"INSERT INTO shelf_size VALUES (1, 1), (1, -1), (2, 2)");
		inView(() -> {
			List<Shelf> shelves = List.of(entities().find(Shelf.class, 1), entities().find(Shelf.class, 2));
			assertThat(shelves).flatExtracting((shelf) -> shelf.sizes).containsExactly(1, 2);
			this.admin.update("UPDATE shelf SET label = 'new' WHERE id = 2");
			stock().locked(() -> assertThat(shelves).extracting((shelf) -> shelf.label).containsExactly("OLD", "NEW"));
		});
	}

	@Test
	void lockFindsRowsWhoseIdsAreStoredInAnotherCase() {
		this.admin.batchUpdate("CREATE TABLE taxed_country (id VARCHAR_IGNORECASE(2) PRIMARY KEY, rate INT)",
				"INSERT INTO taxed_country VALUES ('de', 0), ('fr', 0), ('it', 0)");
		inView(() -> {
			List<Country> countries = Stream.of("DE", "FR", "IT")
				.map((id) -> entities().find(Country.class, id))
				.toList();
			this.admin.update("UPDATE taxed_country SET rate = 1");
			stock().locked(() -> assertThat(countries).extracting((country) -> country.rate).containsExactly(1, 1, 1));
		});
	}

	/** The larger number leaves a second batch that is not full. */
	@ParameterizedTest
	@CsvSource({ "3, false", "3, true", "1002, false", "1002, true" })
	void lockPassesNoNullToConverterOfId(int count, boolean collections) {
		this.admin.batchUpdate("DROP TABLE IF EXISTS coded_bin, bin_size",
				"CREATE TABLE coded_bin (code VARCHAR(4) PRIMARY KEY, parts INT)",
				"INSERT INTO coded_bin SELECT x, 0 FROM SYSTEM_RANGE(1, " + count + ")",
				"CREATE TABLE bin_size (bin VARCHAR(4), sizes INT)",
				"INSERT INTO bin_size SELECT code, 1 FROM coded_bin");
		inView(() -> {
			item();
			List<Bin> bins = entities()
				.createQuery("FROM coded_bin b" + (collections ? " JOIN FETCH b.sizes" : ""), Bin.class)
				.getResultList();
			this.admin.update("UPDATE coded_bin SET parts = 1");
			stock().locked(() -> assertThat(bins).hasSize(count).extracting((bin) -> bin.parts).containsOnly(1));
		});
	}

	@Entity(name = "taxed_country")
	static class Country {

		@Id
		String id;

		int rate;

	}

	@Entity(name = "coded_bin")
	static class Bin {

		@EmbeddedId
		BinId id;

		int parts;

		@ElementCollection
		@CollectionTable(name = "bin_size", joinColumns = @JoinColumn(name = "bin"))
		List<Integer> sizes;

	}

	@Embeddable
	record BinId(@Convert(converter = CodeConverter.class) Code code) {
	}

	record Code(String text) implements Serializable {
	}

	public static class CodeConverter implements AttributeConverter<Code, String> {

		@Override
		public String convertToDatabaseColumn(Code code) {
			return code.text();
		}

		@Override
		public Code convertToEntityAttribute(String text) {
			return new Code(text);
		}

	}

	@Entity(name = "shelf")
	@SQLSelect(sql = "SELECT id, UPPER(label) AS label FROM shelf WHERE id = ?")
	static class Shelf {

		@Id
		int id;

		String label;

		@ElementCollection
		@CollectionTable(name = "shelf_size", joinColumns = @JoinColumn(name = "shelf"))
		@SQLSelect(sql = "SELECT sizes FROM shelf_size WHERE shelf = ? AND sizes > 0")
		List<Integer> sizes;

	}

}
