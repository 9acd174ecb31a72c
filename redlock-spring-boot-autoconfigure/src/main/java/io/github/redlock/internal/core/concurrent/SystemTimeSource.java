/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.lang.invoke.MethodHandles;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.slf4j.Logger;

/**
 * The default {@link TimeSource}. It uses the JVM clocks, one timer thread for lock
 * renewal and node monitoring, and a second timer thread for waiting callers. Threads
 * start on demand. Thread-safe.
 */
public final class SystemTimeSource implements TimeSource, AutoCloseable {

	private static final Logger logger = BackgroundLogger.of(SystemTimeSource.class);

	static {
		FullHeap.prepare(MethodHandles.lookup(), FullHeap.class);
	}

	private final ScheduledThreadPoolExecutor timer = thread("redlock-timer");

	private final ScheduledThreadPoolExecutor waiters = thread("redlock-waiters");

	/**
	 * Start the threads that locks depend on, so that they also work if the process later
	 * reaches its thread limit.
	 */
	public void reserveThreads() {
		this.timer.prestartCoreThread();
		this.waiters.prestartCoreThread();
	}

	private static ScheduledThreadPoolExecutor thread(String name) {
		ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1,
				(task) -> DaemonThreads.create(name, task), new ThreadPoolExecutor.DiscardPolicy());
		thread.setRemoveOnCancelPolicy(true);
		thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
		return thread;
	}

	private static Cancellable schedule(ScheduledThreadPoolExecutor thread, long delayNanos, Runnable task) {
		Future<?> scheduled = thread.schedule(() -> runSafely(thread, task), delayNanos, TimeUnit.NANOSECONDS);
		return () -> scheduled.cancel(false);
	}

	private static void runSafely(ScheduledThreadPoolExecutor thread, Runnable task) {
		try {
			task.run();
		}
		catch (Throwable ex) {
			if (FullHeap.hasCaused(ex)) {
				repeat(thread, task);
			}
			else {
				logger.error(
						"An internal timer task failed; other tasks are not affected" + BackgroundLogger.REPORT_BUG,
						ex);
			}
		}
	}

	/** Most tasks schedule their own next run, so a dropped one would end them all. */
	private static void repeat(ScheduledThreadPoolExecutor thread, Runnable task) {
		while (true) {
			try {
				schedule(thread, FullHeap.RETRY_NANOS, task);
				return;
			}
			catch (OutOfMemoryError _) {
				FullHeap.backOff();
			}
		}
	}

	/** Return the monotonic time for code that performs real I/O and needs no timers. */
	public static long systemNanoTime() {
		return System.nanoTime();
	}

	@Override
	public long nanoTime() {
		return systemNanoTime();
	}

	@Override
	public long wallClockMicros() {
		Instant now = Instant.now();
		return TimeUnit.SECONDS.toMicros(now.getEpochSecond()) + now.getNano() / 1000;
	}

	@Override
	public Cancellable schedule(long delayNanos, Runnable task) {
		return schedule(this.timer, delayNanos, task);
	}

	@Override
	public Cancellable scheduleForWaiter(long delayNanos, Runnable task) {
		return schedule(this.waiters, delayNanos, task);
	}

	/**
	 * Discard the scheduled tasks that are not yet due. Running tasks are not
	 * interrupted.
	 */
	@Override
	public void close() {
		this.timer.shutdown();
		this.waiters.shutdown();
	}

}
