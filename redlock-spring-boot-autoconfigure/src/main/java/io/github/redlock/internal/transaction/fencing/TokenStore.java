/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

import io.github.redlock.internal.core.event.RedlockObserver.Fencing;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.RetryEvidence;
import io.github.redlock.internal.transaction.fencing.FencingTable.Locked;
import io.github.redlock.internal.transaction.fencing.FencingTable.Row;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.QueryTimeoutException;

/**
 * Stores the tokens of one transaction: waits for each row, judges what it finds there,
 * and adds it to the transaction's {@link OwnRows}.
 */
final class TokenStore {

	private final @Nullable ManagedDatabase database;

	private final OwnRows rows;

	private final SharedRows shared;

	private final RowWaits waits;

	/** Whether the application has called {@code fenceTransaction()}. */
	private boolean manual;

	TokenStore(@Nullable ManagedDatabase database, OwnRows rows, SharedRows shared, RowWaits waits) {
		this.database = database;
		this.rows = rows;
		this.shared = shared;
		this.waits = waits;
	}

	void fencesManually() {
		this.manual = true;
	}

	/**
	 * Store a token, and lose its lock if the row shows another holder.
	 * @param seen the row in the lock's {@linkplain Witnesses witness}, if any
	 */
	void store(FencingTable table, String key, DefaultLockHandle lock, @Nullable Row seen) {
		if (seen != null) {
			finish(table, key, lock, storeIfUnchanged(table, key, lock, seen), seen, Fencing.ACCEPTED);
		}
		else if (add(table, key, lock,
				waitForRow(table, key, lock, (timeout) -> table.store(key, lock.fencingToken(), timeout)), false)) {
			lock.fenced(Fencing.ACCEPTED);
		}
	}

	Locked storeIfUnchanged(FencingTable table, String key, DefaultLockHandle lock, Row expected) {
		return waitForRow(table, key, lock,
				(timeout) -> table.storeIfUnchanged(key, lock.fencingToken(), expected, timeout));
	}

	/**
	 * Like {@link #store}, but for a row that {@link #storeIfUnchanged} has locked.
	 * @param outcome what to report unless the lock is lost
	 */
	void finish(FencingTable table, String key, DefaultLockHandle lock, Locked locked, @Nullable Row seen,
			Fencing outcome) {
		if (add(table, key, lock, finishStoring(table, key, lock, locked), missedCommit(lock, seen, locked.before()))) {
			lock.fenced(outcome);
		}
	}

	/** Like {@link #finish}, but leave the token and the outcome to the caller. */
	void keepUnchanged(FencingTable table, String key, DefaultLockHandle lock, Row row, @Nullable Row seen) {
		add(table, key, lock, row, missedCommit(lock, seen, row));
	}

	private static boolean missedCommit(DefaultLockHandle lock, @Nullable Row seen, Row current) {
		return seen != null && Witnesses.isOutdated(seen, current, lock.fencingToken());
	}

	/**
	 * Add a locked row. Lose the lock if the row shows a later holder, or a commit that
	 * the lock's witness lacks.
	 * @return whether the row shows neither
	 */
	private boolean add(FencingTable table, String key, DefaultLockHandle lock, Row row, boolean missedCommit) {
		long token = lock.fencingToken();
		Connection connection = table.currentConnection();
		this.rows.put(new LockedRow(
				new LockedRow.Place(table, connection, recordsSchema(table) ? table.currentSchema() : null), key, token,
				row, table.detectReconnection(connection)));
		if (row.token() > token) {
			lock.fenced(Fencing.STALE_TOKEN);
			lock.learnToken(row.token());
			lose(lock,
					"the fencing table contains a higher token (" + row.token() + ") than the token of this lock ("
							+ token + "). A later holder may have stored it. If another application with its own"
							+ " Redis uses this table, give each its own redlock.key-prefix");
			return false;
		}
		if (missedCommit) {
			lock.fenced(Fencing.STALE_SNAPSHOT);
			lose(lock, "an earlier holder has committed after this one had begun to read. That holder has lost its"
					+ " lock or released it before its commit, or the fencing table was read from a replica that does"
					+ " not report itself as read-only. To wait for such a holder instead, read only in one read-write"
					+ " transaction");
		}
		return !missedCommit;
	}

	/** Once this transaction has the row, it must not let a worker go first. */
	private static Row finishStoring(FencingTable table, String key, DefaultLockHandle lock, Locked locked) {
		try {
			return Objects.requireNonNullElseGet(locked.stored(), () -> table.store(key, lock.fencingToken(), null));
		}
		catch (DataAccessException ex) {
			throw SqlErrors.violatesCheck(SqlErrors.find(ex)) ? FencingErrors.olderThanTable(lock, ex) : ex;
		}
	}

	private static void lose(DefaultLockHandle lock, String reason) {
		lock.lose(reason, null);
		if (lock.detectLoss() == null) {
			// Another thread has released the lock in the meantime, so lose() had no
			// effect, and the check before the commit would find no loss. Throw an
			// exception to prevent the commit.
			throw FencingErrors.staleSnapshot(lock, null);
		}
	}

	/** Run a statement that locks a row, with the limit for that wait. */
	private <T> T waitForRow(FencingTable table, String key, DefaultLockHandle lock,
			Function<@Nullable Duration, T> statement) {
		Duration timeout = this.waits.limit(lock, this.shared.mayBeLockedByOuter(key));
		boolean behindHolder = this.waits.isBehindHolder(lock);
		try {
			return this.waits.showWaiting(lock, () -> translate(table, () -> statement.apply(timeout)));
		}
		catch (RuntimeException ex) {
			boolean stale = ex instanceof DataAccessException error && table.dialect().isSerializationFailure(error);
			lock.fenced(stale ? Fencing.STALE_SNAPSHOT : Fencing.FAILED);
			if (stale) {
				throw FencingErrors.staleSnapshot(lock, ex);
			}
			if (!(ex instanceof DataAccessException error)) {
				throw ex;
			}
			if (SqlErrors.violatesCheck(SqlErrors.find(ex))) {
				throw FencingErrors.olderThanTable(lock, error);
			}
			if (behindHolder && this.waits.isBehindHolder(lock)) {
				throw FencingErrors.behindHolder(lock, ex);
			}
			if (table.dialect().isLockTimeout(error)) {
				// Spring 7.1 throws this type for a lock timeout with Connector/J, and
				// applications retry it. Use it for MariaDB's driver and PostgreSQL too.
				throw RetryEvidence.undoneByRollback(new CannotAcquireLockException(
						FencingErrors.waitTimedOut(table.dialect(), lock, key), ex.getCause()));
			}
			if (timeout != null && SqlErrors.isTimeout(SqlErrors.find(ex))) {
				throw RetryEvidence.undoneByRollback(new QueryTimeoutException(
						FencingErrors.waitTimedOut(table.dialect(), lock, key), ex.getCause()));
			}
			throw MySqlRemedies.forRowWait(ex);
		}
	}

	/** Run statements, and explain it if they find no usable table. */
	<T> T translate(FencingTable table, Supplier<T> statements) {
		try {
			return statements.get();
		}
		catch (DataAccessException ex) {
			if (!SqlErrors.isUnusableTable(SqlErrors.find(ex))) {
				throw ex;
			}
			// For example, a test has dropped the table with flyway.clean().
			Objects.requireNonNull(this.database).suspectTable();
			throw FencingObstacle.ofOpenTable(table.sql(), ex).forTransaction();
		}
	}

	/**
	 * Return whether to record a row's schema, so that the check before the commit finds
	 * the row after the application has selected another one. That takes two queries,
	 * which the ordinary transaction on MySQL should not pay for. An application that
	 * fences manually often does so because it selects its tenant inside the transaction.
	 * A qualified name finds its row from any schema.
	 */
	private boolean recordsSchema(FencingTable table) {
		return !table.sql().qualified
				&& (table.dialect() == FencingDialect.H2 || (table.dialect() == FencingDialect.MYSQL && this.manual));
	}

}
