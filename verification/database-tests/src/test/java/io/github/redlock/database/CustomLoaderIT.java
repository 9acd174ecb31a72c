/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.List;

import jakarta.persistence.CollectionTable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import org.hibernate.annotations.SQLSelect;
import org.junit.jupiter.api.Test;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a lock reads older entities with the queries that have loaded them. */
class CustomLoaderIT extends AbstractItemContract implements OnDatabase.H2 {

	@Override
	SpringApplicationBuilder application() {
		return super.application().initializers(
				(GenericApplicationContext context) -> context.registerBean("shelves", PersistenceManagedTypes.class,
						() -> PersistenceManagedTypes.of(Shelf.class.getName()), (bean) -> bean.setPrimary(true)));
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
