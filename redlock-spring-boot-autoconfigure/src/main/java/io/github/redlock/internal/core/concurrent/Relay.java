/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the <em>steps</em> of virtual threads on one platform thread. A step is a short,
 * non-blocking piece of a call that sends requests or sets timers, and so takes locks
 * that the I/O and timer threads also need.
 * <p>
 * A released lock wakes only one waiter. If that is a virtual thread, the others wait
 * until it gets a carrier, which can take seconds in a busy application. Healthy nodes
 * would then time out.
 * <p>
 * A longer command timeout would only hide the delay, and would slow the detection of
 * real failures.
 * <p>
 * Each wakeup of a virtual thread is slow, which shapes the design:
 * <ul>
 * <li>A blocking acquisition runs as an asynchronous one, which the second timer thread
 * advances. It wakes its caller once, with the result. {@code acquireAsync} does not wait
 * at all.</li>
 * <li>If a lock has expired by the time its caller runs again, {@code RelayedCall} tries
 * again within the wait time or retry count. Listeners see the expired lock as acquired
 * and lost, whereas the call is counted once, with its final outcome.</li>
 * <li>A release or an extension waits for its step, so that, for example, a lock is
 * invalid when {@code releaseAsync} returns.</li>
 * <li>A step leaves its meters to the caller or to a callback thread.</li>
 * </ul>
 * <p>
 * Acquisitions, extensions, releases, the detection of a loss, cron reservations,
 * inspections and health probes are relayed, which {@code VirtualThreadTests} checks. A
 * virtual thread still takes a shared lock in the following cases. They are infrequent,
 * or their lock has so few users that a queue is unlikely:
 * <ul>
 * <li>Starting or closing a client or a leader election</li>
 * <li>Reading the warnings of the nodes for {@code status()} and the gauges, or their
 * pending releases for a cron retry</li>
 * <li>Reading the votes of one attempt, for an exception or
 * {@code LockHandle.attempts()}</li>
 * <li>Setting the timers of a canceled asynchronous call or a reactive transaction</li>
 * <li>Queuing a log message, or a release that has overflowed its stack</li>
 * </ul>
 * <p>
 * Steps run in the order of their submission. All virtual threads depend on this one
 * thread, so a step must {@linkplain #defer defer} any application code. This class is
 * thread-safe.
 */
public final class Relay {

	private static final ThreadLocal<@Nullable Step> RUNNING = new ThreadLocal<>();

	private static final Logger logger = BackgroundLogger.of(Relay.class);

	/** The queue is lock-free, or it would cause the same convoy. */
	private final ThreadPoolExecutor thread = new ThreadPoolExecutor(1, 1, 1, TimeUnit.MILLISECONDS,
			new LinkedTransferQueue<>(), (task) -> DaemonThreads.create("redlock-relay", task));

	private final Executor callbacks;

	/**
	 * Create a relay.
	 * @param callbacks runs the deferred code of steps for which no caller waits
	 */
	Relay(Executor callbacks) {
		this.callbacks = callbacks;
	}

	/** Return whether the current thread is the thread of a relay. */
	public static boolean isCurrentThread() {
		return RUNNING.get() != null;
	}

	/**
	 * Run application code after the current step, on its waiting caller or else on a
	 * callback thread. Only the thread of a relay may call this method.
	 */
	public static void defer(Runnable task) {
		Objects.requireNonNull(RUNNING.get()).deferred.add(task);
	}

	/**
	 * Start the thread with an empty step. That step also links this code, which needs
	 * more stack space than the {@link StackReserve}.
	 */
	void reserveThread() {
		run(Relay::isCurrentThread);
	}

	/** Queue a step without waiting for it. An exception of the step is logged. */
	void start(Runnable work) {
		this.thread.execute(new Step(work, false));
	}

	/** Run a step, wait uninterruptibly until it has ended, and rethrow its exception. */
	void run(Runnable work) {
		Step step = new Step(work, true);
		this.thread.execute(step);
		Throwable error = step.await();
		for (Runnable task : step.deferred) {
			task.run();
		}
		if (error instanceof Error fatal) {
			throw fatal;
		}
		if (error != null) {
			throw (RuntimeException) error;
		}
	}

	/** Replace the thread if it has ended, and has left steps in the queue. */
	void afterFullHeap() {
		start(Relay::isCurrentThread);
	}

	/** Let the thread end when it is idle. Later steps still run. */
	void close() {
		this.thread.setCorePoolSize(0);
	}

	private final class Step implements Runnable {

		private final Runnable work;

		private final boolean awaited;

		private final List<Runnable> deferred = new ArrayList<>();

		/** Completes with the exception of the work, if any. */
		private final CompletableFuture<@Nullable Throwable> ended = new CompletableFuture<>();

		private Step(Runnable work, boolean awaited) {
			this.work = work;
			this.awaited = awaited;
		}

		@Override
		public void run() {
			try {
				RUNNING.set(this);
				this.work.run();
				this.ended.complete(null);
			}
			catch (RuntimeException | Error ex) {
				this.ended.complete(ex);
				if (!this.awaited) {
					logger.error("Unexpected error while locking for a virtual thread" + BackgroundLogger.REPORT_BUG,
							ex);
				}
			}
			RUNNING.set(null);
			if (!this.awaited) {
				this.deferred.forEach(Relay.this.callbacks::execute);
			}
		}

		private @Nullable Throwable await() {
			try {
				return this.ended.join();
			}
			catch (StackOverflowError _) {
				// A virtual thread with a very deep stack cannot park, but its caller
				// relies on the effect of the step.
				while (!this.ended.isDone()) {
					Thread.onSpinWait();
				}
				return this.ended.join();
			}
		}

	}

}
