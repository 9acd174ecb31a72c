/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * A timer for a single task. At most one execution of the task is pending at a time.
 * Scheduling the task has no effect while an execution is already pending. Thread-safe.
 */
public final class CoalescingTimer {

	private final BiConsumer<Long, Runnable> scheduler;

	private final Runnable task;

	private final AtomicBoolean set = new AtomicBoolean();

	public CoalescingTimer(BiConsumer<Long, Runnable> scheduler, Runnable task) {
		this.scheduler = scheduler;
		this.task = task;
	}

	/**
	 * Schedule the task after a delay.
	 * @return {@code false} if the task was already scheduled
	 */
	public boolean set(long delayNanos) {
		if (!this.set.compareAndSet(false, true)) {
			return false;
		}
		try {
			this.scheduler.accept(delayNanos, () -> {
				this.set.set(false);
				this.task.run();
			});
		}
		catch (OutOfMemoryError ex) {
			this.set.set(false);
			throw ex;
		}
		return true;
	}

}
