/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.lang.invoke.MethodHandles.Lookup;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import org.slf4j.Logger;

/**
 * Lets the library's threads outlast an {@link OutOfMemoryError}. A thread must wait for
 * memory only while it holds no monitor, and never on behalf of a caller, because that
 * caller may be the one that has filled the heap.
 */
public final class FullHeap {

	static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private static final int MAX_CAUSES = 10;

	private static final Logger logger = BackgroundLogger.of(FullHeap.class);

	private FullHeap() {
	}

	/** Return whether a lack of memory has caused an error. Allocates nothing. */
	static boolean hasCaused(Throwable error) {
		Throwable each = error;
		for (int i = 0; i < MAX_CAUSES && each != null && !(each instanceof OutOfMemoryError); i++) {
			each = each.getCause();
		}
		return each instanceof OutOfMemoryError;
	}

	/** Wait before another attempt. Allocates nothing. */
	public static void backOff() {
		LockSupport.parkNanos(RETRY_NANOS);
	}

	/** Complete a future exceptionally, which needs memory too. */
	public static void fail(CompletableFuture<?> future, Throwable error) {
		while (!future.isDone()) {
			try {
				future.completeExceptionally(error);
			}
			catch (OutOfMemoryError _) {
				backOff();
			}
		}
	}

	/** Wrap the loop of a thread, so that it is logged and begins again if it fails. */
	public static Runnable restarting(Runnable loop) {
		return () -> {
			Throwable failure = null;
			while (true) {
				try {
					if (failure != null) {
						logger.error("Thread '{}' failed and continues" + BackgroundLogger.REPORT_BUG,
								Thread.currentThread().getName(), failure);
					}
					loop.run();
					return;
				}
				catch (RuntimeException | Error ex) {
					failure = ex;
					backOff();
				}
			}
		};
	}

	/**
	 * Initialize classes that may first be needed while the heap is full. A class whose
	 * initialization fails stays unusable until the JVM exits.
	 */
	public static void prepare(Lookup caller, Class<?>... types) {
		try {
			for (Class<?> type : types) {
				caller.ensureInitialized(type);
			}
		}
		catch (IllegalAccessException ex) {
			throw new IllegalArgumentException(ex);
		}
	}

}
