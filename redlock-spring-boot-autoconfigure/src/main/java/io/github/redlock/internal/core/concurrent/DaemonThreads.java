/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates all threads of this library. The threads are daemon threads. They inherit no
 * thread-locals, class loader or thread group from the calling thread, which may be
 * serving a short-lived request.
 */
public final class DaemonThreads {

	private static final ThreadGroup GROUP = rootGroup();

	private DaemonThreads() {
	}

	private static ThreadGroup rootGroup() {
		ThreadGroup group = Thread.currentThread().getThreadGroup();
		while (group.getParent() != null) {
			group = group.getParent();
		}
		return group;
	}

	/**
	 * Create a thread without starting it.
	 */
	public static Thread create(String name, Runnable task) {
		Thread thread = Thread.ofPlatform()
			.group(GROUP)
			.name(name)
			.daemon()
			.inheritInheritableThreadLocals(false)
			.unstarted(task);
		thread.setContextClassLoader(DaemonThreads.class.getClassLoader());
		return thread;
	}

	/** Start a thread for optional work, unless the process cannot start another one. */
	public static boolean tryStart(String name, Runnable task) {
		return submit((work) -> create(name, work).start(), task);
	}

	/** Like {@link #tryStart(String, Runnable)}, but for a thread that is not started. */
	public static boolean tryStart(Thread thread) {
		return submit((_) -> thread.start(), thread);
	}

	/** Create an executor that runs tasks in order, on a thread that ends when idle. */
	static ThreadPoolExecutor singleThread(String name, Duration idleTime) {
		return new ThreadPoolExecutor(0, 1, idleTime.toNanos(), TimeUnit.NANOSECONDS, new LinkedBlockingQueue<>(),
				(task) -> create(name, task));
	}

	/**
	 * Submit a task, and return {@code false} if the process cannot start another thread.
	 * An executor with a queue keeps such a task, and runs it after the next submission.
	 */
	static boolean submit(Executor executor, Runnable task) {
		try {
			executor.execute(task);
			return true;
		}
		catch (OutOfMemoryError _) {
			return false;
		}
	}

	/**
	 * Create a pool that starts a thread whenever none is idle, so that a blocked task
	 * never delays another task. Idle threads end after ten seconds.
	 */
	static ThreadPoolExecutor cachedPool(String prefix) {
		AtomicInteger number = new AtomicInteger();
		return new ThreadPoolExecutor(0, Integer.MAX_VALUE, 10, TimeUnit.SECONDS, new SynchronousQueue<>(),
				(task) -> create(prefix + number.incrementAndGet(), task));
	}

}
