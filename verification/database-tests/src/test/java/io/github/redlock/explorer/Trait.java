/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

/** What the {@link Analysis} can find in the text of a program. */
enum Trait {

	/** The program makes at least one booking. */
	BOOKS,

	/**
	 * The program books without its lock or outside a read-write transaction, or makes no
	 * sense, for example because it unlocks a lock that it does not hold.
	 */
	INVALID,

	/** A plainer program does the same, as with {@code new{}} outside a transaction. */
	REDUNDANT,

	/** Rule 1: inside a transaction that holds the lock, a second transaction books. */
	SECOND_TRANSACTION,

	/** Rule 2: a locked transaction runs a DDL statement. */
	DDL_IN_LOCKED_TRANSACTION,

	/** A {@code Lock} outlives the rolled-back {@code NESTED} block that acquired it. */
	LOCK_OUTLIVES_NESTED_ROLLBACK,

	/** A transaction tries to commit after resuming under a lock from its suspension. */
	LOCK_FROM_SUSPENSION,

	/** A handle is closed inside a transaction that has not stored its token. */
	HANDLE_RELEASED_WITHOUT_ROW,

	/** A transaction stores a token after it has begun, so it may already have read. */
	LOCK_INSIDE_TRANSACTION,

	/**
	 * A transaction takes a lock under which one of its inner transactions has committed.
	 */
	LOCK_AFTER_INNER_COMMIT,

	/**
	 * A {@code TransactionTemplate} begins a transaction inside another transaction
	 * block.
	 */
	SUSPENDING_TEMPLATE,

	/** A {@code NESTED} block sets a savepoint in a read-only transaction. */
	READ_ONLY_SAVEPOINT,

	/** A handle is released while a transaction that it has fenced is still open. */
	HANDLE_RELEASED_BEFORE_COMMIT

}
