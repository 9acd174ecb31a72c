/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The rows whose tokens one transaction has committed. Empty until then. As a predicate,
 * it tests whether they may have a successor.
 */
final class CommittedRows implements Predicate<Connection> {

	/** Each row takes a query, so a larger batch is assumed to have a successor. */
	private static final int MAX_QUERIES = 100;

	private final Map<String, LockedRow> rows = new HashMap<>(0);

	void addAll(Collection<LockedRow> committed) {
		committed.forEach((row) -> this.rows.put(row.key(), row));
	}

	Set<String> keys() {
		return this.rows.keySet();
	}

	/**
	 * Return whether a later holder may have stored its token in one of the rows. This
	 * neither waits nor takes a snapshot, but locks the rows that have no such token.
	 */
	@Override
	public boolean test(Connection connection) {
		return this.rows.isEmpty() || this.rows.size() > MAX_QUERIES
				|| !this.rows.values()
					.stream()
					.allMatch((row) -> row.place().table().isLatest(connection, row.key(), row.token()));
	}

}
