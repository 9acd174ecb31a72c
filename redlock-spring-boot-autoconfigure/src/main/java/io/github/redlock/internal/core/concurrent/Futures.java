/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Utilities for the futures of locked work. */
public final class Futures {

	private static final Logger logger = LoggerFactory.getLogger(Futures.class);

	private Futures() {
	}

	/**
	 * Return the cause of a {@link CompletionException} or {@link ExecutionException}, or
	 * any other exception unchanged.
	 */
	public static Throwable cause(Throwable error) {
		boolean wrapped = error instanceof CompletionException || error instanceof ExecutionException;
		return (wrapped && error.getCause() != null) ? error.getCause() : error;
	}

	/**
	 * Wait for a future to complete. As long as the given locks are valid, the thread
	 * keeps waiting even if it is interrupted, because the asynchronous work is still
	 * running and needs the locks. The thread's interrupt flag is restored when the wait
	 * ends.
	 * @throws LockLostException if the thread was interrupted and a lock is no longer
	 * valid
	 */
	public static @Nullable Object await(Future<?> future, List<LockHandle> locks) throws Throwable {
		boolean interrupted = false;
		try {
			while (true) {
				try {
					return interrupted ? future.get(1, TimeUnit.SECONDS) : future.get();
				}
				catch (InterruptedException _) {
					interrupted = true;
				}
				catch (TimeoutException _) {
					logger.debug("Interrupted while waiting for {}; holding the lock until it completes", future);
				}
				if (locks.isEmpty()) {
					throw new InterruptedException("Interrupted while waiting for a fallback");
				}
				locks.stream().filter((lock) -> !lock.isValid()).findFirst().ifPresent((lock) -> {
					throw new LockLostException(lock.resources(),
							"The lock on " + lock.resources() + " was lost or released while it was still in use",
							null);
				});
			}
		}
		catch (ExecutionException ex) {
			throw cause(ex);
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

}
