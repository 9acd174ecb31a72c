/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A future whose {@code ...Async} methods use the callback executor by default.
 * 
 * @param <T> the result type
 */
public final class CallbackFuture<T> extends CompletableFuture<T> {

	private final Executor executor;

	public CallbackFuture(Executor executor) {
		this.executor = executor;
	}

	@Override
	public <U> CompletableFuture<U> newIncompleteFuture() {
		return new CallbackFuture<>(this.executor);
	}

	@Override
	public Executor defaultExecutor() {
		return this.executor;
	}

}
