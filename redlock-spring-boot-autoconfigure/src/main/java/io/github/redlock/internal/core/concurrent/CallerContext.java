/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.util.concurrent.Executor;

import org.jspecify.annotations.Nullable;

/**
 * Captures the name and context class loader of the thread that requested a lock.
 * Callbacks run on the callback executor with that class loader, because libraries such
 * as XML parsers use the context class loader to find their implementations.
 */
public final class CallerContext implements Executor {

	public final String threadName = nameOf(Thread.currentThread());

	private final long threadId = Thread.currentThread().threadId();

	private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();

	private final Executor callbacks;

	public CallerContext(Executor callbacks) {
		this.callbacks = callbacks;
	}

	/** Return a thread's name or, as a thread dump does for a virtual thread, its ID. */
	public static String nameOf(Thread thread) {
		return thread.getName().isEmpty() ? "#" + thread.threadId() : thread.getName();
	}

	/** Return whether the current thread is the one that requested the lock. */
	public boolean isCurrentThread() {
		return Thread.currentThread().threadId() == this.threadId;
	}

	@Override
	public void execute(Runnable task) {
		execute(this.callbacks, task);
	}

	/** Run a task on another executor, with the class loader of the caller. */
	public void execute(Executor executor, Runnable task) {
		executor.execute(() -> {
			Thread thread = Thread.currentThread();
			ClassLoader before = thread.getContextClassLoader();
			thread.setContextClassLoader(this.classLoader);
			try {
				task.run();
			}
			finally {
				thread.setContextClassLoader(before);
			}
		});
	}

}
