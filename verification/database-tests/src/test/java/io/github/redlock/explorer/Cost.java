/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.sql.SQLException;
import java.util.Optional;
import java.util.stream.Stream;

import io.github.redlock.LockContentionException;
import io.github.redlock.LockLostException;
import io.github.redlock.explorer.Run.Event;

import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.UnexpectedRollbackException;

/**
 * The errors and waits that locks may cause, each with its reason. A cost explains only
 * its own error or wait, and only under its own condition. It never excuses a lost update
 * or any other {@link Fault}.
 */
enum Cost {

	/** The opponent holds the lock, and the caller has no wait time. */
	LOCK_IS_HELD,

	/** Redis has lost the caller's key. */
	LOCK_LOST,

	/**
	 * A transaction cannot be fenced for a lock that was acquired during its suspension.
	 */
	REFUSAL,

	/**
	 * Nothing keeps the next holder of a closed handle from reading before the commit.
	 */
	EXPOSED_BY_HANDLE,

	/**
	 * The snapshot lacks the opponent's commit. It was taken before the lock or, on
	 * PostgreSQL and H2, before the wait for a former holder. After a lost key, that
	 * holder can also commit while the library fences another resource first, or finds
	 * that a deadlock has unlocked the row of an outer transaction.
	 */
	STALE_SNAPSHOT,

	/**
	 * The snapshot lacks a commit that the program itself has made in an inner
	 * transaction. The library cannot tell whether that commit changed the protected
	 * data.
	 */
	OWN_INNER_COMMIT,

	/** A deadlock or a DDL statement has unlocked the fencing row before the commit. */
	ENDED_EARLY,

	/**
	 * On PostgreSQL, a template that suspends something runs its callback even after a
	 * stale snapshot has aborted its transaction. Ending it earlier would make Spring
	 * resume the suspended transaction twice.
	 */
	ABORTED_TEMPLATE,

	/** The program has continued in a transaction that an earlier error had doomed. */
	CONTINUED_AFTER_ERROR,

	/**
	 * A {@code beforeCompletion} callback cannot fence a handle or set a savepoint while
	 * its transaction is being rolled back. Its work would have been discarded anyway.
	 */
	CALLBACK_DURING_ROLLBACK,

	/** The opponent holds the lock, and the caller has a wait time. */
	WAIT_FOR_LOCK,

	/** After a lost key, the fencing row makes the two holders take turns. */
	WAIT_FOR_OTHER_HOLDER,

	/**
	 * A transaction does not keep a handle, so only its fencing row stops the next
	 * holder.
	 */
	WAIT_AFTER_RELEASED_HANDLE,

	/**
	 * On InnoDB, an inner transaction inserts the row of a new resource into a gap that
	 * its suspended caller has locked. The wait ends only with a timeout.
	 */
	OWN_GAP_LOCK;

	static Optional<Cost> ofError(RuntimeException error, Actor actor, Run run) {
		return Stream.of(values()).filter((cost) -> cost.explains(error, actor, run)).findFirst();
	}

	private boolean explains(RuntimeException error, Actor actor, Run run) {
		boolean followsError = actor.journal.errors.iterator().next() != error;
		boolean snapshots = run.setup().asSeenBy(actor.program).hasSnapshots();
		boolean stale = snapshots
				&& is(error, OptimisticLockingFailureException.class, "The snapshot of this transaction");
		boolean fencesOtherResource = run.has(Event.LOST_KEY)
				&& actor.program.allSteps().flatMap((step) -> step.resources().stream()).distinct().count() > 1;
		boolean checksOuterRow = run.has(Event.LOST_KEY) && actor.program.has(Word.DEADLOCK);
		boolean snapshotPrecedesRow = snapshots && !run.setup().database().usesInnoDb()
				&& (run.has(Event.WAIT_FOR_ROW) || fencesOtherResource || checksOuterRow);
		return switch (this) {
			case LOCK_IS_HELD -> run.has(Event.CONTENTION)
					&& (error instanceof LockContentionException || error instanceof Actor.LockIsHeld);
			case LOCK_LOST -> actor.hasLostKey() && error instanceof LockLostException;
			// An earlier error can skip the block that would have unlocked the lock.
			case REFUSAL -> (actor.has(Trait.LOCK_FROM_SUSPENSION) || followsError)
					&& is(error, IllegalStateException.class, "while this transaction was suspended");
			case EXPOSED_BY_HANDLE -> (actor.has(Trait.HANDLE_RELEASED_WITHOUT_ROW) || followsError)
					&& is(error, IllegalStateException.class, "was released inside this transaction");
			case STALE_SNAPSHOT ->
				stale && !run.scenario.isAlone() && (actor.has(Trait.LOCK_INSIDE_TRANSACTION) || snapshotPrecedesRow);
			case OWN_INNER_COMMIT -> stale && actor.has(Trait.LOCK_AFTER_INNER_COMMIT);
			case ENDED_EARLY -> (actor.program.has(Word.DEADLOCK) || actor.has(Trait.DDL_IN_LOCKED_TRANSACTION))
					&& isFromCheckOfRow(error, run.setup());
			case ABORTED_TEMPLATE -> isAborted(error) && snapshotPrecedesRow && actor.has(Trait.SUSPENDING_TEMPLATE);
			case CONTINUED_AFTER_ERROR -> (followsError || actor.program.has(Word.DEADLOCK)) && (isAborted(error)
					|| error instanceof UnexpectedRollbackException
					|| (!actor.journal.errorsDuringRollback.contains(error)
							&& is(error, CannotCreateTransactionException.class, "already marked as rollback-only")));
			case CALLBACK_DURING_ROLLBACK -> actor.journal.errorsDuringRollback.contains(error)
					&& (is(error, IllegalStateException.class, "Use a read-write transaction")
							|| is(error, CannotCreateTransactionException.class, "already marked as rollback-only"));
			case WAIT_FOR_LOCK, WAIT_FOR_OTHER_HOLDER, WAIT_AFTER_RELEASED_HANDLE, OWN_GAP_LOCK -> false;
		};
	}

	static Optional<Cost> ofWaitForRow(Run run) {
		if (run.has(Event.DEADLOCK)) {
			boolean gapLocks = run.setup().database().usesInnoDb() && run.setup().hasSnapshots();
			return (gapLocks && World.usesNewResource(run.own.program)) ? Optional.of(OWN_GAP_LOCK) : Optional.empty();
		}
		if (run.has(Event.LOST_KEY)) {
			return Optional.of(WAIT_FOR_OTHER_HOLDER);
		}
		return run.own.has(Trait.HANDLE_RELEASED_BEFORE_COMMIT) ? Optional.of(WAIT_AFTER_RELEASED_HANDLE)
				: Optional.empty();
	}

	/** H2 rejects the check's own query if the row has changed since the snapshot. */
	private static boolean isFromCheckOfRow(RuntimeException error, Setup setup) {
		return is(error, OptimisticLockingFailureException.class, "has ended too early")
				|| (setup.database().usesInnoDb() && is(error, IllegalStateException.class, "has ended too early"))
				|| (setup.database() == Database.H2 && is(error, CannotAcquireLockException.class, "FOR UPDATE"));
	}

	private static boolean is(RuntimeException error, Class<?> type, String message) {
		return type.isInstance(error) && String.valueOf(error.getMessage()).contains(message);
	}

	/** Return whether the error is PostgreSQL's "current transaction is aborted". */
	private static boolean isAborted(Throwable error) {
		return error != null && ((error instanceof SQLException sql && "25P02".equals(sql.getSQLState()))
				|| isAborted(error.getCause()));
	}

}
