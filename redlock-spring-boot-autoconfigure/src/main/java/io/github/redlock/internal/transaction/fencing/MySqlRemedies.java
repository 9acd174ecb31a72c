/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.SQLException;
import java.util.stream.Stream;

import io.github.redlock.internal.scope.RetryEvidence;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.InvalidDataAccessResourceUsageException;
import org.springframework.jdbc.UncategorizedSQLException;

/**
 * Explains the errors that fencing causes in a correct application on MySQL or MariaDB.
 * The driver's own message does not mention a lock.
 */
public final class MySqlRemedies {

	private static final int DEADLOCK = 1213;

	/** The error ER_GTID_UNSAFE_NON_TRANSACTIONAL_TABLE. */
	private static final int MIXED_ENGINES = 1785;

	private static final String ENGINE_REMEDY = "A fenced transaction cannot write a MyISAM or MEMORY table while MySQL"
			+ " enforces GTID consistency, because it has stored its token in an InnoDB table. Convert that table with"
			+ " ALTER TABLE ... ENGINE = InnoDB. Alternatively, set fenced = false on the lock, because no rollback can"
			+ " protect such a table";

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
			return RetryEvidence.undoneByRollback(new CannotAcquireLockException(
					"The transaction was rolled back after a deadlock on the fencing table,"
							+ " and can be retried. At REPEATABLE READ, transactions that each lock many new resources can deadlock"
							+ " on the gaps between its rows. Use READ COMMITTED for them, and read the protected data only under"
							+ " its lock",
					error));
		}
		return failure;
	}

	/**
	 * Explain the failed work of a fenced lock. The type of its exception never changes,
	 * because the application may catch it.
	 * @return an exception with a better message, if there is one
	 */
	public static @Nullable RuntimeException forFencedWork(Throwable failure) {
		SQLException error = SqlErrors.find(failure);
		if (error == null || error.getErrorCode() != MIXED_ENGINES || !"HY000".equals(error.getSQLState())
				|| String.valueOf(failure.getMessage()).startsWith(ENGINE_REMEDY)
				|| Stream.of(failure.getSuppressed()).anyMatch((each) -> ENGINE_REMEDY.equals(each.getMessage()))) {
			return null;
		}
		if (failure instanceof UncategorizedSQLException jdbc && jdbc.getClass() == UncategorizedSQLException.class) {
			return new UncategorizedSQLException(ENGINE_REMEDY, jdbc.getSql(), error);
		}
		failure.addSuppressed(new InvalidDataAccessResourceUsageException(ENGINE_REMEDY));
		return null;
	}

}
