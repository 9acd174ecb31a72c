/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.util.List;

import io.github.redlock.internal.core.options.MessageValues;

/**
 * Rejects {@code LOCK TABLE} after the token in a transaction on PostgreSQL above
 * {@code READ COMMITTED}. That statement takes no snapshot, so that the following query
 * sees the commit for which it has waited. Storing the token has already taken one, and
 * no statement that locks a row can avoid that.
 */
final class TableLockCheck {

	/**
	 * Finds the tables that this transaction has locked as a whole. It omits those whose
	 * catalog row the transaction has written, as {@code TRUNCATE} and
	 * {@code CREATE TABLE} do. Druid's wall filter rejects {@code pg_backend_pid()}, so
	 * the query finds its own process by the transaction ID of age zero.
	 */
	private static final String LOCKED_TABLES = """
			SELECT c.relname FROM pg_locks l JOIN pg_class c ON c.oid = l.relation
			WHERE l.pid IN (SELECT pid FROM pg_locks WHERE age(transactionid) = 0 AND granted)
			AND c.relkind = 'r' AND c.relpersistence <> 't' AND age(c.xmin) > 0
			AND l.mode NOT IN ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock', 'SIReadLock')""";

	private final FencingTable table;

	private final List<String> earlier;

	/**
	 * Begin a check, directly after the first token was stored.
	 * @param late whether the transaction may have locked a table before that, which is
	 * correct
	 */
	TableLockCheck(FencingTable table, boolean late) {
		this.table = table;
		this.earlier = late ? table.query(LOCKED_TABLES) : List.of();
	}

	void verify() {
		for (String name : this.table.query(LOCKED_TABLES)) {
			if (!this.earlier.contains(name)) {
				throw new IllegalStateException("Cannot commit: this transaction has locked the table "
						+ MessageValues.format(name) + ", with LOCK TABLE, ANALYZE or DDL, after the fencing token"
						+ " had taken its snapshot. It may have missed the commits for which it has waited. Use READ"
						+ " COMMITTED isolation. Alternatively, set fenced = false, and call"
						+ " CurrentLock.get().fenceTransaction() directly after locking the table");
			}
		}
	}

}
