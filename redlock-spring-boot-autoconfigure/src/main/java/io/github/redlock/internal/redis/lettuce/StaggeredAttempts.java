/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.lettuce;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.github.redlock.internal.core.concurrent.DaemonThreads;
import io.github.redlock.internal.core.concurrent.FullHeap;

/**
 * Opens a connection with a client whose timeouts the library cannot set. If an endpoint
 * accepts a socket but never responds on it, as a proxy can during a failover, Lettuce
 * waits for the application's command timeout, which is a minute by default.
 * <p>
 * Another attempt therefore starts after each interval, and the first one to end decides.
 * A slow attempt is not abandoned, because it may only lack CPU time.
 */
final class StaggeredAttempts {

	/** Limits the threads and sockets if the application's timeout is very long. */
	private static final int MAX_ATTEMPTS = 30;

	private StaggeredAttempts() {
	}

	/**
	 * Return the first connection, or throw the first failure.
	 * @param discard closes a connection that is opened after the first attempt has ended
	 */
	static <T> T connect(String node, Supplier<T> opener, Consumer<T> discard, Duration interval) {
		CompletableFuture<T> first = new CompletableFuture<>();
		Runnable attempt = () -> {
			try {
				T connection = opener.get();
				if (!first.complete(connection)) {
					discard.accept(connection);
				}
			}
			catch (RuntimeException | Error ex) {
				FullHeap.fail(first, ex);
			}
		};
		for (int i = 0; i < MAX_ATTEMPTS && !first.isDone(); i++) {
			if (!DaemonThreads.tryStart("redlock-connect-" + node, attempt)) {
				attempt.run();
			}
			awaitEnd(first, interval);
		}
		try {
			return first.join();
		}
		catch (CompletionException ex) {
			if (ex.getCause() instanceof Error error) {
				throw error;
			}
			throw (ex.getCause() instanceof RuntimeException cause) ? cause : ex;
		}
	}

	private static void awaitEnd(CompletableFuture<?> first, Duration interval) {
		try {
			first.get(interval.toNanos(), TimeUnit.NANOSECONDS);
		}
		catch (ExecutionException | TimeoutException _) {
			// The caller examines the future.
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			first.completeExceptionally(ex);
		}
	}

}
