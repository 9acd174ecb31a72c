/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.UUID;

import io.github.redlock.internal.scope.DefaultLockHandle;

import org.springframework.jdbc.UncategorizedSQLException;

/**
 * Shows later whether MySQL has ended a transaction that has yet to store its tokens. The
 * rows of those tokens look the same in either case.
 */
sealed interface TransactionMark {

	/**
	 * Mark the current transaction.
	 * @param afterSavepoint whether the application has set a savepoint, whose release
	 * would also remove each later one
	 */
	static TransactionMark set(LockedRow.Place place, DefaultLockHandle lock, boolean afterSavepoint) {
		if (afterSavepoint) {
			String key = UUID.randomUUID().toString();
			place.table().store(key, lock.fencingToken(), lock.ttl());
			return new TemporaryRow(place, key);
		}
		try {
			return new OwnSavepoint(place.connection(), place.connection().setSavepoint("redlock_mark"));
		}
		catch (SQLException ex) {
			throw new UncategorizedSQLException("Setting a savepoint", null, ex);
		}
	}

	/** Remove the mark, and return whether it was still there. */
	boolean remove();

	/** Ends with a rollback, and with an implicit commit such as that of DDL. */
	record OwnSavepoint(Connection connection, Savepoint savepoint) implements TransactionMark {

		/** The error ER_SP_DOES_NOT_EXIST. */
		private static final int UNKNOWN_SAVEPOINT = 1305;

		@Override
		public boolean remove() {
			try {
				this.connection.releaseSavepoint(this.savepoint);
				return true;
			}
			catch (SQLException ex) {
				if (ex.getErrorCode() != UNKNOWN_SAVEPOINT) {
					throw new UncategorizedSQLException("Releasing a savepoint", null, ex);
				}
				return false;
			}
		}

	}

	/** Ends only with a rollback. */
	record TemporaryRow(LockedRow.Place place, String key) implements TransactionMark {

		@Override
		public boolean remove() {
			return this.place.reach().delete(this.key);
		}

	}

}
