/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

/**
 * A callback without a result that runs while a lock is held.
 *
 * @param <X> the exception that the callback may throw
 * @since 1.0.0
 * @see Redlock#run(String, LockRunnable)
 */
@FunctionalInterface
public interface LockRunnable<X extends Throwable> {

	/**
	 * Run the critical section.
	 * @param lock the held lock
	 * @throws X any exception, which is propagated to the caller unchanged
	 */
	void run(LockHandle lock) throws X;

}
