/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Discards the snapshot that the comparison of older entities takes on MySQL or MariaDB.
 * {@link MySqlFence} describes the harm of that snapshot.
 * <p>
 * If the transaction had used no table before this savepoint, the server rolls back
 * InnoDB's whole transaction, including its snapshot and row locks. Otherwise, both stay.
 * No manual promises the former, so a caller must be correct in either case.
 */
public final class SnapshotSavepoint {

	private static final String NAME = "redlock_snapshot";

	private final Connection connection;

	private final @Nullable Savepoint savepoint;

	private SnapshotSavepoint(Connection connection, @Nullable Savepoint savepoint) {
		this.connection = connection;
		this.savepoint = savepoint;
	}

	/** Set a savepoint with the driver's method. Druid's wall filter rejects the SQL. */
	static SnapshotSavepoint set(Connection connection) {
		try {
			return new SnapshotSavepoint(connection, connection.setSavepoint(NAME));
		}
		catch (SQLException ex) {
			throw new UncategorizedSQLException("Setting a savepoint", null, ex);
		}
	}

	/**
	 * Set a savepoint in a transaction that may be read-only, where Connector/J rejects
	 * its own method.
	 * @return the savepoint, or {@code null} if a read-only transaction cannot have one
	 */
	public static @Nullable SnapshotSavepoint setIfPossible(Connection connection) {
		if (!TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
			return set(connection);
		}
		try {
			SnapshotSavepoint savepoint = new SnapshotSavepoint(connection, null);
			savepoint.execute("SAVEPOINT " + NAME);
			return savepoint;
		}
		catch (SQLException _) {
			return null;
		}
	}

	/** Run queries, and then roll back to this savepoint. */
	<T> T discardAfter(Supplier<T> queries) {
		T result = queries.get();
		rollBack();
		return result;
	}

	public void rollBack() {
		try {
			if (this.savepoint != null) {
				this.connection.rollback(this.savepoint);
			}
			else {
				execute("ROLLBACK TO SAVEPOINT " + NAME);
			}
		}
		catch (SQLException ex) {
			throw new UncategorizedSQLException("Rolling back to a savepoint", null, ex);
		}
	}

	private void execute(String sql) throws SQLException {
		try (Statement statement = this.connection.createStatement()) {
			statement.execute(sql);
		}
	}

}
