/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Provides the clocks, the timers and the default callback executor, so that tests can
 * substitute virtual time. Implementations are thread-safe.
 */
public interface TimeSource extends Awaiter, Executor {

	/**
	 * Return the monotonic time in nanoseconds. All deadlines are computed from this
	 * clock.
	 * @see System#nanoTime()
	 */
	long nanoTime();

	/**
	 * Return the wall clock time in microseconds since the epoch. Wall clock time is used
	 * for fencing tokens and queue tickets, but never to measure the TTL of a lock.
	 */
	long wallClockMicros();

	/**
	 * Run a non-blocking task once on a timer thread. An exception from the task is
	 * logged and does not affect other tasks.
	 * @param delayNanos the delay; zero or less runs the task as soon as possible
	 */
	Cancellable schedule(long delayNanos, Runnable task);

	/**
	 * Schedule a task for a waiting caller. Implementations should run these tasks
	 * separately from the tasks passed to {@link #schedule}, so that waiters cannot delay
	 * the renewal of held locks. The default implementation simply delegates to
	 * {@code schedule}.
	 */
	default Cancellable scheduleForWaiter(long delayNanos, Runnable task) {
		return schedule(delayNanos, task);
	}

	/**
	 * Run a non-blocking step that may send requests or set timers, and return when it
	 * has ended. The step of a virtual thread runs on the {@link Relay}, so the caller
	 * must not hold a monitor that a step can need.
	 */
	default void relay(Runnable step) {
		step.run();
	}

	/** Like {@link #relay}, but return the result of the step. */
	default <T> T relayAndGet(Supplier<T> step) {
		List<T> result = new ArrayList<>(1);
		relay(() -> result.add(step.get()));
		return result.get(0);
	}

	/**
	 * Like {@link #relay}, but a virtual thread does not wait for the step, and so keeps
	 * its carrier. Its later steps run after this one.
	 */
	default void relayWithoutWaiting(Runnable step) {
		step.run();
	}

	/**
	 * Return whether {@link #relay} runs the current thread's steps on another thread.
	 */
	default boolean isRelayed() {
		return false;
	}

	/**
	 * Block the calling thread. Unlike a wait for a {@linkplain #schedule timer}, this
	 * also ends if the client is closed in the meantime.
	 */
	default void sleep(long nanos) throws InterruptedException {
		TimeUnit.NANOSECONDS.sleep(nanos);
	}

	/**
	 * Run user code, which may block. The task is never rejected and never runs on the
	 * calling thread or on a timer thread.
	 */
	@Override
	void execute(Runnable task);

	/**
	 * Run user code that receives the result of an acquisition. Such code may wait for
	 * tasks passed to {@link #execute}, so implementations should not let it delay them.
	 */
	default void deliver(Runnable task) {
		execute(task);
	}

	/**
	 * Run user code that reacts to a lost lock. Implementations should not let the tasks
	 * passed to {@link #execute} delay it.
	 */
	default void notifyOfLoss(Runnable task) {
		execute(task);
	}

	/**
	 * Return a check of whether an object has been garbage collected. By default, the
	 * check never succeeds, so that virtual time stays deterministic.
	 */
	default BooleanSupplier watchReachability(Object object) {
		return () -> false;
	}

	@Override
	default void awaitUntil(BooleanSupplier condition) throws InterruptedException {
		while (!condition.getAsBoolean()) {
			if (Thread.interrupted()) {
				throw new InterruptedException();
			}
			LockSupport.park(this);
		}
	}

	@Override
	default void wake(Thread thread) {
		LockSupport.unpark(thread);
	}

	/**
	 * A handle for canceling a task or subscription.
	 */
	interface Cancellable {

		/**
		 * Cancel the task unless it has already started. Repeated calls have no effect.
		 */
		void cancel();

	}

}
