/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.annotation;

/**
 * Determines what happens if a lock is lost while the annotated method runs. A policy
 * applies only once the loss is detected, which can be after a commit. Under every
 * policy, the loss is then logged as a warning and published as an event. A policy can
 * roll back only the transactions that see the lock, as described for
 * {@link DistributedLock}.
 *
 * @since 1.0.0
 */
public enum LockLossPolicy {

	/**
	 * Roll back transactions that have not yet committed, and throw a
	 * {@link io.github.redlock.LockLostException} instead of returning the result. The
	 * method is not interrupted, but its next transactional call also throws that
	 * exception. If the method throws another exception, the {@code LockLostException} is
	 * added to that exception as a suppressed exception. A method that is itself a
	 * transaction returns its result if it has committed with all of its locks in the
	 * fencing table.
	 */
	FAIL,

	/**
	 * Interrupt the method's thread, or cancel its future, subscription or coroutine.
	 * Then proceed as with {@link #FAIL}, except that any other exception from the method
	 * is added to the {@link io.github.redlock.LockLostException} as a suppressed
	 * exception. The thread's interrupt flag is cleared when the method ends.
	 */
	INTERRUPT,

	/** Only log the loss. Transactions commit, and the method's result is returned. */
	LOG

}
