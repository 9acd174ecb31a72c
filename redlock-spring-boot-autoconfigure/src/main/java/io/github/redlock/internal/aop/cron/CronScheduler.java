/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.cron;

import java.time.Clock;
import java.util.concurrent.ScheduledFuture;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.config.TaskSchedulerRouter;
import org.springframework.scheduling.support.CronTrigger;

/** Passes all tasks to another scheduler, and observes the cron tasks. Thread-safe. */
public final class CronScheduler extends TaskSchedulerRouter {

	private final TaskScheduler target;

	private final LongSupplier nanoTime;

	private volatile boolean observing;

	public CronScheduler(TaskScheduler target, LongSupplier nanoTime) {
		this.target = target;
		this.nanoTime = nanoTime;
	}

	/** Return whether any cron task has reached this scheduler. */
	public boolean isObserving() {
		return this.observing;
	}

	@Override
	protected TaskScheduler determineTargetScheduler(Runnable task) {
		return this.target;
	}

	@Override
	public Clock getClock() {
		return this.target.getClock();
	}

	@Override
	public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
		// A subclass may have state, or may make up for every missed time.
		if (trigger.getClass() != CronTrigger.class) {
			return this.target.schedule(task, trigger);
		}
		this.observing = true;
		ObservedCronTask observed = new ObservedCronTask(task, (CronTrigger) trigger, this.nanoTime);
		return this.target.schedule(observed, observed.trigger());
	}

}
