/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * Strategy for blocking a thread until the nodes have responded. Implementations are
 * thread-safe.
 */
public interface Awaiter {

	/**
	 * Advance an operation on the calling thread until the operation ends, blocking
	 * whenever it cannot make progress. Any code that makes the operation
	 * {@linkplain Operation#isReady() ready} must then call {@link #wake}.
	 * @throws InterruptedException if the thread is interrupted while waiting. The
	 * operation is not canceled in that case.
	 */
	void await(Operation operation) throws InterruptedException;

	/**
	 * Make a waiting thread check whether its operation is ready. This method never
	 * blocks and is harmless if the thread is not waiting.
	 */
	void wake(Thread thread);

	/**
	 * Wait for the result of a stage.
	 * @throws InterruptedException if the thread is interrupted; the stage is not
	 * canceled
	 * @throws ExecutionException if the stage completes exceptionally
	 */
	default <T> T await(CompletionStage<T> stage) throws InterruptedException, ExecutionException {
		CompletableFuture<T> future = stage.toCompletableFuture();
		await(completionOf(future));
		return future.get();
	}

	/**
	 * Run an operation like {@link #await(Operation)}, but uninterruptibly. The interrupt
	 * flag is preserved.
	 */
	default void join(Operation operation) {
		boolean interrupted = false;
		try {
			while (true) {
				try {
					await(operation);
					return;
				}
				catch (InterruptedException ex) {
					interrupted = true;
				}
			}
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	/**
	 * Wait uninterruptibly until a stage completes. The interrupt flag is preserved.
	 */
	default void join(CompletionStage<?> stage) {
		join(completionOf(stage.toCompletableFuture()));
	}

	private Operation completionOf(CompletionStage<?> stage) {
		Thread thread = Thread.currentThread();
		CompletableFuture<?> future = stage.toCompletableFuture();
		stage.whenComplete((result, error) -> wake(thread));
		return new Operation() {

			@Override
			public boolean advance() {
				return future.isDone();
			}

			@Override
			public boolean isReady() {
				return future.isDone();
			}

		};
	}

	/**
	 * A non-blocking state machine that a waiting thread advances.
	 */
	interface Operation {

		/**
		 * Make as much progress as possible without blocking, and return whether the
		 * operation has ended.
		 */
		boolean advance();

		/**
		 * Return whether progress may have become possible since {@link #advance} last
		 * started. Implementations must be fast, because this method is called often.
		 */
		boolean isReady();

	}

}
