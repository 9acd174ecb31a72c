/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import org.jspecify.annotations.Nullable;

/**
 * A callback that computes a result while a lock is held.
 *
 * @param <T> the result type
 * @param <X> the exception that the callback may throw
 * @since 1.0.0
 */
@FunctionalInterface
public interface LockCallback<T extends @Nullable Object, X extends Throwable> {

	/**
	 * Run the critical section. The lock is released when this method returns or throws
	 * an exception, unless an outer call or the caller's transaction still needs it.
	 * @param lock the held lock
	 * @return the result
	 * @throws X if the callback fails; the exception is propagated to the caller
	 */
	T call(LockHandle lock) throws X;

}
