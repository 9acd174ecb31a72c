/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.HashSet;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.UncategorizedSQLException;

/**
 * Shows later whether MySQL has ended a transaction that has yet to store its tokens. The
 * rows of those tokens look the same in either case. The mark is a savepoint, which ends
 * with a rollback, and with an implicit commit such as that of DDL. A temporary row would
 * leave a gap lock after the rollback to a savepoint.
 * <p>
 * The release of an earlier savepoint removes the mark too. After a {@code NESTED} block,
 * the mark is therefore set again. Spring does not report the release of any other
 * savepoint, so a missing mark proves nothing if one has preceded it.
 */
final class TransactionMark {

	/** The error ER_SP_DOES_NOT_EXIST. */
	private static final int UNKNOWN_SAVEPOINT = 1305;

	/** The open {@code NESTED} blocks that have begun after the mark. */
	private final Set<Object> laterBlocks = new HashSet<>(0);

	/** The number of savepoints that the application has created itself. */
	private int manualSavepoints;

	private @Nullable Mark mark;

	void savepointSet() {
		this.manualSavepoints++;
	}

	/** Call this after {@link #savepointSet()} for the savepoint of that block. */
	void blockBegun(Object block) {
		this.manualSavepoints--;
		if (this.mark != null) {
			this.laterBlocks.add(block);
		}
	}

	/**
	 * Record the end of a block.
	 * @param released whether its savepoint was still there, and with it the transaction
	 */
	void blockEnded(Object block, boolean released) {
		if (!this.laterBlocks.remove(block) && released && this.mark != null) {
			set(this.mark.connection);
		}
	}

	void setIfAbsent(Connection connection) {
		if (this.mark == null) {
			set(connection);
		}
	}

	private void set(Connection connection) {
		try {
			this.mark = (this.manualSavepoints > 0) ? null
					: new Mark(connection, connection.setSavepoint("redlock_mark"));
		}
		catch (SQLException ex) {
			throw new UncategorizedSQLException("Setting a savepoint", null, ex);
		}
	}

	/** Remove the mark, and return whether the end of the transaction had removed it. */
	boolean showsEnd() {
		Mark mark = this.mark;
		forget();
		try {
			if (mark != null) {
				mark.connection.releaseSavepoint(mark.savepoint);
			}
			return false;
		}
		catch (SQLException ex) {
			if (ex.getErrorCode() != UNKNOWN_SAVEPOINT) {
				throw new UncategorizedSQLException("Releasing a savepoint", null, ex);
			}
			return true;
		}
	}

	void forget() {
		this.mark = null;
		this.laterBlocks.clear();
	}

	private record Mark(Connection connection, Savepoint savepoint) {
	}

}
