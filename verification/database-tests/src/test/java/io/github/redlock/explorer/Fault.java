/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

/** What must never happen to a program that the {@link Guarantee} covers. */
enum Fault {

	/** Neither of two stored bookings of a resource has seen the other. */
	LOST_UPDATE,

	/**
	 * A transaction has returned normally without storing its booking, or a program
	 * without errors has not stored exactly its bookings.
	 */
	CONFIRMED_BUT_NOT_STORED,

	/** A booking is stored although {@code isRolledBack()} has returned {@code true}. */
	STORED_DESPITE_ROLLBACK,

	/** A booking was committed after its lock was known to be lost. */
	COMMIT_AFTER_KNOWN_LOSS,

	/** Without a rival, a program has read other data than it reads without locks. */
	CHANGED_RESULT,

	/** A transaction has committed under a lock from its suspension. */
	MISSING_REFUSAL,

	/** A program has seen an exception that no {@link Cost} explains. */
	UNEXPECTED_ERROR,

	/** A program has waited, possibly forever, and no {@link Cost} explains that. */
	UNEXPECTED_WAIT,

	/** A lock remains in Redis or in a client. */
	LOCK_LEFT,

	/** A connection has not been returned to its pool. */
	CONNECTION_LEFT,

	/**
	 * A later transaction on the same thread behaves differently than on a new thread.
	 */
	THREAD_STATE_LEFT

}
