/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.github.redlock.LockLostException;
import org.jspecify.annotations.Nullable;

/**
 * A future that completes only when a lock is lost. Every call to {@code lost()} on a
 * lock returns the same instance, so that repeated calls do not accumulate dependent
 * stages. Because the instance is shared, callers cannot complete or cancel it.
 */
final class LossFuture extends CompletableFuture<LockLostException> {

	void lose(LockLostException error) {
		super.complete(error);
	}

	@Override
	public boolean complete(@Nullable LockLostException value) {
		return false;
	}

	@Override
	public boolean completeExceptionally(Throwable error) {
		return false;
	}

	@Override
	public boolean cancel(boolean mayInterruptIfRunning) {
		return false;
	}

	@Override
	public void obtrudeValue(@Nullable LockLostException value) {
		throw new UnsupportedOperationException("The future returned by lost() cannot be completed by callers");
	}

	@Override
	public void obtrudeException(Throwable error) {
		throw new UnsupportedOperationException("The future returned by lost() cannot be completed by callers");
	}

	@Override
	public CompletableFuture<LockLostException> orTimeout(long timeout, TimeUnit unit) {
		return copy().orTimeout(timeout, unit);
	}

	@Override
	public CompletableFuture<LockLostException> completeOnTimeout(@Nullable LockLostException value, long timeout,
			TimeUnit unit) {
		return copy().completeOnTimeout(value, timeout, unit);
	}

	@Override
	public CompletableFuture<LockLostException> completeAsync(Supplier<? extends @Nullable LockLostException> supplier,
			Executor executor) {
		return copy().completeAsync(supplier, executor);
	}

}
