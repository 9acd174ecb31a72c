/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.SQLException;

import org.jspecify.annotations.Nullable;

import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.InvalidDataAccessResourceUsageException;

/**
 * Explains the errors that fencing causes in a correct application on MySQL or MariaDB.
 * The driver's own message does not mention a lock.
 */
public final class MySqlRemedies {

	private static final int DEADLOCK = 1213;

	/** The error ER_GTID_UNSAFE_NON_TRANSACTIONAL_TABLE. */
	private static final int MIXED_ENGINES = 1785;

	private MySqlRemedies() {
	}

	/** Return the exception for a failed statement of the library. */
	public static RuntimeException forOwnStatement(RuntimeException failure) {
		SQLException error = SqlErrors.find(failure);
		// Connector/J has no code for this error, and does not translate its text.
		if (error != null && String.valueOf(error.getMessage()).startsWith("Streaming result set")) {
			return new InvalidDataAccessResourceUsageException("The lock needs a statement on a connection that is"
					+ " streaming a result set. Add useCursorFetch=true to the JDBC URL, and use a positive fetch size."
					+ " Alternatively, stream with JDBC in a read-only transaction, and write in REQUIRES_NEW methods",
					error);
		}
		return failure;
	}

	/** Return the exception for a failed wait for a row of the fencing table. */
	static RuntimeException forRowWait(RuntimeException failure) {
		SQLException error = SqlErrors.find(failure);
		if (error != null && error.getErrorCode() == DEADLOCK) {
			return new CannotAcquireLockException(
					"The transaction was rolled back after a deadlock on the fencing table,"
							+ " and can be retried. At REPEATABLE READ, transactions that each lock many new resources can deadlock"
							+ " on the gaps between its rows. Use READ COMMITTED for them, and read the protected data only under"
							+ " its lock",
					error);
		}
		return failure;
	}

	/**
	 * Return a better exception for the failed work of a fenced lock, if there is one.
	 */
	public static @Nullable RuntimeException forFencedWork(Throwable failure) {
		SQLException error = SqlErrors.find(failure);
		if (error == null || error.getErrorCode() != MIXED_ENGINES || !"HY000".equals(error.getSQLState())
				|| failure instanceof InvalidDataAccessResourceUsageException
				|| !(failure instanceof RuntimeException)) {
			return null;
		}
		return new InvalidDataAccessResourceUsageException("A fenced transaction cannot write a MyISAM or MEMORY table"
				+ " while MySQL enforces GTID consistency, because it has stored its token in an InnoDB table. Convert"
				+ " that table with ALTER TABLE ... ENGINE = InnoDB. Alternatively, set fenced = false on the lock,"
				+ " because no rollback can protect such a table", failure);
	}

}
