/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import io.github.redlock.internal.transaction.fencing.FencingTable.Row;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.RowCallbackHandler;

/**
 * A row of the {@link FencingTable} that a transaction has locked.
 *
 * @param token the token of the transaction's lock
 * @param state the state in which the transaction has left the row
 * @param reconnected tests whether a reconnection has ended the transaction
 */
record LockedRow(Place place, String key, long token, Row state, BooleanSupplier reconnected) {

	/**
	 * Fail if the transaction that locked one of the rows has ended.
	 * @param read selects the keys whose rows are read again, which locks those that are
	 * unchanged
	 * @param inspection sees each row that is read
	 */
	static void verify(Collection<LockedRow> rows, Predicate<String> read, RowCallbackHandler inspection) {
		Map<Place, List<LockedRow>> byPlace = new HashMap<>();
		for (LockedRow row : rows) {
			if (row.reconnected.getAsBoolean()) {
				throw FencingErrors.endedTooEarly();
			}
			if (read.test(row.key)) {
				byPlace.computeIfAbsent(row.place, (_) -> new ArrayList<>()).add(row);
			}
		}
		byPlace.forEach((place, placed) -> verify(place, placed, inspection));
	}

	private static void verify(Place place, List<LockedRow> rows, RowCallbackHandler inspection) {
		Map<String, Row> current = place.table.lockAgain(place.connection, place.schema,
				rows.stream().map(LockedRow::key).toList(), inspection);
		for (LockedRow row : rows) {
			if (!row.state.equals(current.get(row.key))) {
				if (rows.size() == 1) {
					throw FencingErrors.endedTooEarly();
				}
				// The connection may limit its results, as with Connector/J's maxRows.
				verify(place, List.of(row), inspection);
			}
		}
	}

	/**
	 * Where a row can be read again.
	 *
	 * @param connection the connection of the transaction
	 * @param schema the schema of the table, or {@code null} for the current one
	 */
	record Place(FencingTable table, Connection connection, @Nullable String schema) {

		/** Return the table for a statement of the current transaction. */
		FencingTable reach() {
			return this.table.usedIn(this.schema);
		}

	}

}
