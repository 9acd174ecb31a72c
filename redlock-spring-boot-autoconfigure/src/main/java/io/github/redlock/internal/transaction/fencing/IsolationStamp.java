/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * Notices {@code Connection.setTransactionIsolation()} in a fenced transaction on MySQL
 * or MariaDB. The driver changes only the level of later transactions, because the token
 * has already begun this one, and reports no error.
 * <p>
 * Asking for the level would cost each transaction two round trips. Instead, the upsert
 * writes the session's level into the highest bits of the row's version, and the query
 * before the commit returns it with the current level. Those bits are no part of the
 * row's state.
 *
 * @param variable the variable of the level, or {@code null} if rows get no stamp
 * @param defaultLevel the JDBC level of a connection from the pool
 */
record IsolationStamp(@Nullable String variable, int defaultLevel) {

	static final IsolationStamp NONE = new IsolationStamp(null, Connection.TRANSACTION_NONE);

	/** The lowest bit of the stamp. */
	static final long UNIT = 1L << 58;

	/** Each JDBC level is twice the previous one. */
	private static final List<String> LEVELS = List.of("READ-UNCOMMITTED", "READ-COMMITTED", "REPEATABLE-READ",
			"SERIALIZABLE");

	/** Before MariaDB 11.1, the variable has another name. */
	static IsolationStamp detect(Connection connection) throws SQLException {
		for (String variable : List.of("transaction_isolation", "tx_isolation")) {
			try (Statement statement = connection.createStatement();
					ResultSet row = statement.executeQuery("SHOW VARIABLES LIKE '" + variable + "'")) {
				if (row.next()) {
					return new IsolationStamp(variable, jdbcLevel(LEVELS.indexOf(row.getString(2)) + 1));
				}
			}
		}
		return NONE;
	}

	static int jdbcLevel(int position) {
		return (1 << position) / 2;
	}

	/** Return the SQL for the position of the session's level, which starts at 1. */
	String position() {
		return (this.variable != null) ? "FIELD(@@" + this.variable + ", '" + String.join("', '", LEVELS) + "')" : "0";
	}

	/** Return the SQL for a version with its stamp, which has one parameter. */
	String version() {
		return "? + " + position() + " * " + UNIT;
	}

	/**
	 * Fail if the level has changed since a token was stored. If the application had
	 * already set its own level by then, that has taken effect, and it is now restoring
	 * the former one.
	 * @param row the result of {@link FencingStatements#selectForUpdate}
	 * @param declared the level that the transaction declares, if any
	 */
	void verify(ResultSet row, @Nullable Integer declared) throws SQLException {
		int stamped = jdbcLevel((int) (row.getLong(3) / UNIT));
		if (this.variable != null && stamped == Objects.requireNonNullElse(declared, this.defaultLevel)
				&& stamped != jdbcLevel(row.getInt(4))) {
			throw new IllegalStateException("Cannot commit: the isolation level was changed on the connection after the"
					+ " fencing token had begun this transaction, so the database has ignored that change. Use"
					+ " @Transactional(isolation = ...) or TransactionTemplate.setIsolationLevel() instead");
		}
	}

}
