/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.util.concurrent.CompletionStage;

import org.jspecify.annotations.Nullable;

/**
 * An asynchronous callback that runs while a lock is held.
 *
 * @param <T> the result type
 * @since 1.0.0
 */
@FunctionalInterface
public interface AsyncLockCallback<T extends @Nullable Object> {

	/**
	 * Start the critical section. The lock is released when the returned stage completes
	 * or this method throws an exception.
	 * @param lock the held lock
	 * @return a stage that completes when the critical section has finished
	 * @throws Exception if the callback fails; the future that was returned to the caller
	 * then fails with this exception
	 */
	CompletionStage<T> call(LockHandle lock) throws Exception;

}
