/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.springframework.jdbc.core.JdbcTemplate;

/** The rows with which each run begins. */
final class Tables {

	/** A column that is not compared, because its values differ between runs. */
	static final String GENERATED_ID = "generated_id";

	/** In each paragraph, a table can refer to the earlier ones. */
	private static final String ROWS = """
			account (id, balance) VALUES (1, 100), (2, 200), (3, 300)

			parcel (id, price, code, label, place) VALUES (1, 10, 'A', 'a', 'a'), (2, 20, 'B', 'b', 'b')
			scan (parcel_id, place) VALUES (1, 'a')

			coupon (id, version) VALUES (1, 0), (2, 0)

			tag (id) VALUES (1), (2)
			cart (id, total) VALUES (1, 0), (2, 0)
			cart_tag (carts_id, tags_id) VALUES (1, 2)
			line (cart_id, sku, reserved) VALUES (1, 1, 0), (1, 2, 0), (1, 3, 0), (2, 4, 0)
			item (id, cart_id, shipped) VALUES (1, 1, 0), (2, 1, 0), (3, 1, 1), (4, 2, 0)

			customer (id, deleted, name) VALUES (1, 0, 'a'), (2, 1, 'b')
			invoice (id, customer_id, voided) VALUES (1, 1, 0), (2, NULL, 0)

			ticket (id, state, history) VALUES (1, 0, ''), (2, 0, '')

			product (id, sold, updates, keywords) VALUES (1, 0, 0, 'a'), (2, 0, 0, 'b')

			offer (id, price, version, keywords) VALUES (1, 0, 0, JSON '{"words":["a"]}'), (2, 0, 0, JSON '{}')

			note (id, ticket) VALUES (1, 1)

			event (id, requests) VALUES (1, 0)

			booking (id) VALUES (1)
			""";

	private static final List<List<String>> GROUPS = Stream.of(ROWS.split("\n\n"))
		.map((group) -> group.lines().toList())
		.toList();

	private final JdbcTemplate jdbc;

	private final Map<String, List<String>> initial = new HashMap<>();

	private final boolean usesMySql;

	Tables(JdbcTemplate jdbc, boolean usesMySql) {
		this.jdbc = jdbc;
		this.usesMySql = usesMySql;
		for (List<String> group : GROUPS) {
			restore(group);
			group.forEach((table) -> this.initial.put(table, read(table)));
		}
	}

	/** Return the rows of each table that has changed, and restore that table. */
	List<String> reset() {
		List<String> changed = new ArrayList<>();
		for (List<String> group : GROUPS) {
			int first = group.size();
			for (String table : group) {
				List<String> rows = read(table);
				if (!rows.equals(this.initial.get(table))) {
					changed.add("table " + name(table) + ": " + rows);
					first = Math.min(first, group.indexOf(table));
				}
			}
			restore(group.subList(first, group.size()));
		}
		return changed;
	}

	private void restore(List<String> tables) {
		for (int i = tables.size() - 1; i >= 0; i--) {
			this.jdbc.update("DELETE FROM " + name(tables.get(i)));
		}
		// H2 needs the JSON literal, which MySQL lacks.
		tables.forEach(
				(table) -> this.jdbc.update("INSERT INTO " + (this.usesMySql ? table.replace("JSON ", "") : table)));
	}

	private List<String> read(String table) {
		List<Map<String, Object>> rows = this.jdbc.queryForList("SELECT * FROM " + name(table));
		rows.forEach((row) -> row.remove(GENERATED_ID));
		// H2 returns JSON as bytes.
		rows.forEach((row) -> row.replaceAll(
				(_, value) -> (value instanceof byte[] json) ? new String(json, StandardCharsets.UTF_8) : value));
		return rows.stream().map(Object::toString).sorted().toList();
	}

	private static String name(String table) {
		return table.substring(0, table.indexOf(' '));
	}

}
