/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

/**
 * How far a {@link GuardedTransaction} has come. A rollback skips {@link #PREPARING},
 * unless one of the application's callbacks causes it.
 */
enum Phase {

	/** The application does its work. */
	WORKING,

	/**
	 * A commit is requested, and the application's callbacks run. The commit includes
	 * their writes, so they can still acquire locks.
	 */
	PREPARING,

	/** The session is flushed, or the transaction commits or rolls back. */
	COMPLETING,

	/** Only the application's {@code afterCompletion} callbacks are left. */
	COMPLETED;

	/** Return whether the transaction can still guard a further lock. */
	boolean acceptsLocks() {
		return this == WORKING || this == PREPARING;
	}

}
