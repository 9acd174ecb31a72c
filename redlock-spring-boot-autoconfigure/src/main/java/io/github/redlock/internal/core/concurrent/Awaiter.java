/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;

/**
 * Strategy for blocking a thread until the nodes have responded. Implementations are
 * thread-safe.
 */
public interface Awaiter {

	/**
	 * Block the calling thread until a condition is true. Any code that makes the
	 * condition true must then call {@link #wake}.
	 * @param condition a fast check without side effects
	 * @throws InterruptedException if the thread is interrupted while waiting
	 */
	void awaitUntil(BooleanSupplier condition) throws InterruptedException;

	/**
	 * Make a waiting thread check its condition. This method never blocks and is harmless
	 * if the thread is not waiting.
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
		awaitUntil(completionOf(future));
		return future.get();
	}

	/**
	 * Wait uninterruptibly until a stage completes. The interrupt flag is preserved.
	 */
	default void join(CompletionStage<?> stage) {
		BooleanSupplier done = completionOf(stage.toCompletableFuture());
		uninterruptibly(() -> awaitUntil(done));
	}

	private BooleanSupplier completionOf(CompletableFuture<?> future) {
		Thread thread = Thread.currentThread();
		CompletionStage<?> stage = future;
		stage.whenComplete((_, _) -> wake(thread));
		return future::isDone;
	}

	/**
	 * Repeat a wait until it ends without an interrupt. The interrupt flag is preserved.
	 */
	static void uninterruptibly(Wait wait) {
		boolean interrupted = false;
		try {
			while (true) {
				try {
					wait.run();
					return;
				}
				catch (InterruptedException _) {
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

	/** A blocking call that can be repeated after an interrupt. */
	@FunctionalInterface
	interface Wait {

		void run() throws InterruptedException;

	}

}
