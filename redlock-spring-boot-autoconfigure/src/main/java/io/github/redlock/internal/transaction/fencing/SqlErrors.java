/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * Recognizes why the {@link FencingTable} is unusable, by the codes of all supported
 * databases. Their texts can be translated.
 */
final class SqlErrors {

	/** The states for an unknown table, of which H2 has three, or for no database. */
	private static final Set<String> MISSING_TABLE = Set.of("42P01", "42S02", "42S03", "42S04", "3D000");

	/** MySQL's errors for a read-only server and for a read-only storage engine. */
	private static final Set<Integer> MYSQL_READ_ONLY = Set.of(1290, 1836);

	private static final int MYSQL_ACCESS_DENIED = 1142;

	private static final int MYSQL_UNKNOWN_DATABASE = 1049;

	/** The states of PostgreSQL and H2. */
	private static final Set<String> CHECK_VIOLATION = Set.of("23514", "23513");

	/** The errors of MySQL and MariaDB. */
	private static final Set<Integer> MYSQL_CHECK_VIOLATION = Set.of(3819, 4025);

	private static final int MAX_CAUSES = 20;

	private SqlErrors() {
	}

	/** Return the driver's exception behind a failure, if any. */
	static @Nullable SQLException find(@Nullable Throwable failure) {
		Throwable each = failure;
		// The causes of an application's exception can form a cycle.
		for (int i = 0; i < MAX_CAUSES && each != null && !(each instanceof SQLException); i++) {
			each = each.getCause();
		}
		return (each instanceof SQLException error) ? error : null;
	}

	static boolean isMissingTable(@Nullable SQLException error) {
		return MISSING_TABLE.contains(state(error));
	}

	/** Return whether the table is missing, forbidden or read-only. */
	static boolean isUnusableTable(@Nullable SQLException error) {
		return isMissingTable(error) || isReadOnly(error) || isDenied(error)
				|| (error != null && error.getErrorCode() == MYSQL_UNKNOWN_DATABASE);
	}

	static boolean violatesCheck(@Nullable SQLException error) {
		return error != null
				&& (CHECK_VIOLATION.contains(state(error)) || MYSQL_CHECK_VIOLATION.contains(error.getErrorCode()));
	}

	static boolean isDenied(@Nullable SQLException error) {
		return state(error).equals("42501") || (error != null && error.getErrorCode() == MYSQL_ACCESS_DENIED);
	}

	static boolean isReadOnly(@Nullable SQLException error) {
		return state(error).equals("25006") || (error != null && MYSQL_READ_ONLY.contains(error.getErrorCode()));
	}

	/** PostgreSQL reports its shutdown with a state that begins with 57P. */
	static boolean isDisconnection(@Nullable SQLException error) {
		return error instanceof SQLTransientConnectionException || error instanceof SQLRecoverableException
				|| state(error).startsWith("08") || state(error).startsWith("57P");
	}

	/**
	 * Return whether a query has timed out. PostgreSQL reports that as a cancellation,
	 * and so does Connector/J 26.10.0 for a server-side prepared statement.
	 */
	static boolean isTimeout(@Nullable SQLException error) {
		return error instanceof SQLTimeoutException || state(error).equals("57014") || state(error).equals("70100");
	}

	/**
	 * Return whether a value was invalid, as after an overflow. The drivers agree on
	 * neither the type nor the exact state of that error.
	 */
	static boolean isDataError(@Nullable SQLException error) {
		return state(error).startsWith("22");
	}

	private static String state(@Nullable SQLException error) {
		return (error != null) ? String.valueOf(error.getSQLState()) : "";
	}

}
