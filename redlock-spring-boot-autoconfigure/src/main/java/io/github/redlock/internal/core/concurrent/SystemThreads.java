/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.lang.ref.WeakReference;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * The default {@link Threads}: a {@link Relay} for virtual threads, and thread pools for
 * user code. Threads start on demand. Thread-safe.
 */
public final class SystemThreads implements Threads, AutoCloseable {

	/** The default size of the request thread pools of Tomcat and Jetty. */
	static final int CALLBACK_THREADS = 200;

	private static final int LOSS_THREADS = 32;

	private final Relay relay = new Relay(this);

	private final CallbackPool callbacks;

	private final CallbackPool deliveries;

	private final CallbackPool lossCallbacks;

	/**
	 * Create an instance.
	 * @param time the clock and the timer with which the pools detect that they are
	 * stalled
	 */
	public SystemThreads(TimeSource time) {
		Executor steps = this::relayWithoutWaiting;
		this.callbacks = new CallbackPool("redlock-callback", CALLBACK_THREADS, time, steps);
		this.deliveries = new CallbackPool("redlock-callback-acquired", CALLBACK_THREADS, time, steps);
		this.lossCallbacks = new CallbackPool("redlock-callback-loss", LOSS_THREADS, time, steps);
	}

	/** See {@link SystemTimeSource#reserveThreads()}. */
	public void reserveThreads() {
		this.lossCallbacks.reserveThread();
		this.relay.reserveThread();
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
		return Thread.currentThread().isVirtual();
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
	public void afterFullHeap() {
		this.relay.afterFullHeap();
		this.callbacks.afterFullHeap();
		this.deliveries.afterFullHeap();
		this.lossCallbacks.afterFullHeap();
	}

	@Override
	public void close() {
		// Do not shut down the callback pools, because lost locks and failed
		// acquisitions must still be reported. Let their idle threads end quickly
		// instead.
		this.callbacks.close();
		this.deliveries.close();
		this.lossCallbacks.close();
		this.relay.close();
	}

}
