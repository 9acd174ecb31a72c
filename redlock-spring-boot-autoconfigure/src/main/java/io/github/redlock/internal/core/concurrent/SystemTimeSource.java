/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.lang.ref.WeakReference;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import org.slf4j.Logger;

/**
 * The default {@link TimeSource}. It uses the JVM clocks, one timer thread for lock
 * renewal and node monitoring, a second timer thread for waiting callers, a {@link Relay}
 * for virtual threads, and thread pools for user code. Threads start on demand.
 * Thread-safe.
 */
public final class SystemTimeSource implements TimeSource, AutoCloseable {

	/** The default size of the request thread pools of Tomcat and Jetty. */
	static final int CALLBACK_THREADS = 200;

	private static final int LOSS_THREADS = 32;

	private static final Logger logger = BackgroundLogger.of(SystemTimeSource.class);

	private final ScheduledThreadPoolExecutor timer = thread("redlock-timer");

	private final ScheduledThreadPoolExecutor waiters = thread("redlock-waiters");

	private final Relay relay = new Relay(this);

	private final CallbackPool callbacks = new CallbackPool("redlock-callback", CALLBACK_THREADS, this);

	private final CallbackPool deliveries = new CallbackPool("redlock-callback-acquired", CALLBACK_THREADS, this);

	private final CallbackPool lossCallbacks = new CallbackPool("redlock-callback-loss", LOSS_THREADS, this);

	/**
	 * Start the threads that locks depend on, so that they also work if the process later
	 * reaches its thread limit.
	 */
	public void reserveThreads() {
		this.timer.prestartCoreThread();
		this.waiters.prestartCoreThread();
		this.lossCallbacks.reserveThread();
		this.relay.reserveThread();
	}

	private static ScheduledThreadPoolExecutor thread(String name) {
		ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1,
				(task) -> DaemonThreads.create(name, task), new ThreadPoolExecutor.DiscardPolicy());
		thread.setRemoveOnCancelPolicy(true);
		thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
		return thread;
	}

	private static Cancellable schedule(ScheduledThreadPoolExecutor thread, long delayNanos, Runnable task) {
		Future<?> scheduled = thread.schedule(() -> runSafely(task), delayNanos, TimeUnit.NANOSECONDS);
		return () -> scheduled.cancel(false);
	}

	private static void runSafely(Runnable task) {
		try {
			task.run();
		}
		catch (Throwable ex) {
			logger.error("An internal timer task failed; other tasks are not affected", ex);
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
	public void relay(Runnable step) {
		if (isRelayed()) {
			this.relay.run(step);
		}
		else {
			step.run();
		}
	}

	@Override
	public void relayWithoutWaiting(Runnable step) {
		if (isRelayed()) {
			this.relay.start(step);
		}
		else {
			step.run();
		}
	}

	@Override
	public boolean isRelayed() {
		return Relay.isNeeded();
	}

	@Override
	public void execute(Runnable task) {
		this.callbacks.execute(task);
	}

	@Override
	public void deliver(Runnable task) {
		this.deliveries.execute(task);
	}

	@Override
	public void notifyOfLoss(Runnable task) {
		this.lossCallbacks.execute(task);
	}

	@Override
	public BooleanSupplier watchReachability(Object object) {
		WeakReference<Object> reference = new WeakReference<>(object);
		return () -> reference.refersTo(null);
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
		// Do not shut down the callback pools, because lost locks and failed
		// acquisitions must still be reported. Let their idle threads end quickly
		// instead.
		this.callbacks.close();
		this.deliveries.close();
		this.lossCallbacks.close();
		this.relay.close();
	}

}
