/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockClaim;
import io.github.redlock.internal.scope.RetryEvidence;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.OptimisticLockingFailureException;

/** The exceptions with which the fencing table rejects a transaction. */
public final class FencingErrors {

	public static final String STALE_SNAPSHOT_FIX = "To avoid this failure, acquire the lock before the transaction begins and"
			+ " write the protected data only in that transaction (for other fixes, see Fencing in the reference documentation,"
			+ " section 'An outdated snapshot')";

	private FencingErrors() {
	}

	static RuntimeException staleSnapshot(DefaultLockHandle lock, @Nullable Throwable cause) {
		return RetryEvidence.undoneByRollback(new OptimisticLockingFailureException("The snapshot of this transaction"
				+ " predates the last commit under the lock on " + lock.resources() + ". " + STALE_SNAPSHOT_FIX,
				cause));
	}

	/** Lose a lock whose token is below the {@link LowestToken}, and learn that bound. */
	static RuntimeException olderThanTable(DefaultLockHandle lock, DataAccessException cause) {
		String reason = "it was acquired before the lost fencing table was created again, so the token of a later"
				+ " holder may be gone, or the clock of the instance that created the table was ahead. Retry with a new lock";
		LowestToken.of(SqlErrors.find(cause)).ifPresent(lock::learnToken);
		lock.lose(reason, null);
		return RetryEvidence.undoneByRollback(
				new OptimisticLockingFailureException("Cannot fence " + lock.resources() + ": " + reason, cause));
	}

	static String waitTimedOut(FencingDialect dialect, DefaultLockHandle lock, String key) {
		return "Cannot fence " + lock.resources() + ": the wait for its row of the fencing table (resource_key '" + key
				+ "') timed out. A former holder's transaction may still be open. " + switch (dialect) {
					case POSTGRESQL -> "Find its session in pg_stat_activity, end it with pg_terminate_backend, and set"
							+ " idle_in_transaction_session_timeout";
					case MYSQL -> "Find its session, end it with KILL, and let the database end idle transactions. A"
							+ " REQUIRES_NEW transaction can also wait for a gap lock of its own caller, such as a batch that"
							+ " keeps many locks: use READ COMMITTED for that caller, and read the protected data only under its lock";
					case H2 -> "Find the thread that hangs";
				}
				+ " (see Troubleshooting in the reference documentation, section 'The lock is free, but calls time out')";
	}

	static RuntimeException endedTooEarly() {
		return new OptimisticLockingFailureException("The transaction that had stored the fencing token"
				+ " has ended too early, for example after a deadlock, a timeout, a reconnection or an implicit"
				+ " commit. The remaining work was rolled back. A rollback that bypasses Spring has the same effect:"
				+ " lock or call fenceTransaction() before you set your own savepoint or, without JPA,"
				+ " use TransactionStatus.createSavepoint() or NESTED propagation. On MySQL and MariaDB, also select the database before the"
				+ " transaction begins, because a change hides the token. Do not catch a deadlock or a timeout inside"
				+ " the transaction, and avoid DDL statements, which can commit it implicitly"
				+ " (see Fencing reference in the reference documentation)");
	}

	/** A retry could repeat committed work, so this is no concurrency failure. */
	static RuntimeException endedBeforeCheck() {
		return new IllegalStateException("Cannot commit: the transaction has ended too early, before the snapshot of a"
				+ " lock inside it was checked. The remaining work was rolled back, but the earlier work may be committed,"
				+ " so do not retry. Causes are DDL such as TRUNCATE, a stored procedure or other code that commits or rolls"
				+ " back, a caught deadlock, and the release of a savepoint that was set directly on the connection. Acquire"
				+ " all locks before the transaction begins, and set savepoints with TransactionStatus.createSavepoint()");
	}

	static RuntimeException behindHolder(DefaultLockHandle lock, Throwable cause) {
		return new CannotAcquireLockException("Cannot fence " + lock.resources()
				+ ": the holder's own transaction is still open on another thread and needs the row of the"
				+ " fencing table. A worker waits for at most one TTL (" + MessageValues.format(lock.ttl())
				+ "), because the holder may be waiting for it. Wait for workers outside a transaction", cause);
	}

	static RuntimeException acquiredWhileSuspended(DefaultLockHandle lock) {
		return new IllegalStateException("Cannot fence " + lock.resources() + ": the lock was acquired"
				+ " while this transaction was suspended (REQUIRES_NEW or NOT_SUPPORTED), and was still held when it"
				+ " resumed. It must still be unlocked. Do not retry, because inner transactions may have committed."
				+ " Lock and unlock in the same transaction (call unlock() before commit()). Alternatively, acquire the"
				+ " lock before the transaction begins (call lock() before the outermost getTransaction()) and write"
				+ " the protected data only in that transaction. " + LockClaim.NO_DATA_ADVICE);
	}

}
