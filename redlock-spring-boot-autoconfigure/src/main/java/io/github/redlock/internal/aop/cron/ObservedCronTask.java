/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.cron;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.concurrent.Nanos;
import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TriggerContext;
import org.springframework.scheduling.support.CronTrigger;

/**
 * Runs a cron task as a {@link CronExecution}. Spring does not tell a task its scheduled
 * time, so this class records the times that the trigger plans.
 * <p>
 * A planned time has <em>fired</em> if it is due on the scheduler's clock, or if its
 * delay has elapsed, because the scheduler's timer ignores a clock that is set back. Each
 * time that has fired starts one execution. A further run, such as a retry by a decorator
 * of the scheduler, continues the last execution. Once that execution has succeeded and
 * its thread has planned the next time, a further run is manual. Thread-safe.
 */
final class ObservedCronTask implements SchedulingAwareRunnable {

	private final Runnable task;

	private final CronTrigger trigger;

	private final LongSupplier nanoTime;

	/** The times that have not fired. An asynchronous scheduler plans ahead of a run. */
	@GuardedBy("this")
	private final NavigableMap<Instant, Plan> plans = new TreeMap<>();

	@GuardedBy("this")
	private @Nullable Plan lastFired;

	@GuardedBy("this")
	private long firedWithoutRun;

	@GuardedBy("this")
	private @Nullable CronExecution lastExecution;

	/** The thread on which the last run has returned normally. */
	private volatile @Nullable Thread succeededOn;

	ObservedCronTask(Runnable task, CronTrigger trigger, LongSupplier nanoTime) {
		this.task = task;
		this.trigger = trigger;
		this.nanoTime = nanoTime;
	}

	/** Return the trigger to schedule this task with. */
	CronTrigger trigger() {
		return new CronTrigger(this.trigger.getExpression()) {

			@Override
			public @Nullable Instant nextExecution(TriggerContext context) {
				Instant next = ObservedCronTask.this.trigger.nextExecution(context);
				if (next != null) {
					plan(next, context.getClock());
				}
				return next;
			}

		};
	}

	private synchronized void plan(Instant time, Clock clock) {
		if (Thread.currentThread().equals(this.succeededOn)) {
			this.lastExecution = null;
		}
		collectFired();
		// Read the monotonic clock first, so that the deadline precedes the scheduler's.
		long deadline = this.nanoTime.getAsLong() + Nanos.of(Duration.between(clock.instant(), time));
		this.plans.put(time, new Plan(time, clock, deadline));
	}

	private synchronized void collectFired() {
		while (!this.plans.isEmpty() && this.plans.firstEntry().getValue().hasFired(this.nanoTime.getAsLong())) {
			this.lastFired = this.plans.pollFirstEntry().getValue();
			this.firedWithoutRun++;
		}
	}

	private synchronized @Nullable CronExecution execution() {
		collectFired();
		if (this.lastFired != null && this.firedWithoutRun > 0) {
			this.firedWithoutRun--;
			this.lastExecution = new CronExecution(this.task, this.trigger, this.lastFired.clock, this.lastFired.time);
		}
		return this.lastExecution;
	}

	@Override
	public void run() {
		CronExecution former = CronExecution.bind(execution());
		this.succeededOn = null;
		try {
			this.task.run();
			this.succeededOn = Thread.currentThread();
		}
		finally {
			CronExecution.bind(former);
		}
	}

	@Override
	public boolean isLongLived() {
		return this.task instanceof SchedulingAwareRunnable aware && aware.isLongLived();
	}

	@Override
	public @Nullable String getQualifier() {
		return (this.task instanceof SchedulingAwareRunnable aware) ? aware.getQualifier() : null;
	}

	@Override
	public String toString() {
		return this.task.toString();
	}

	private record Plan(Instant time, Clock clock, long deadline) {

		boolean hasFired(long nanoTime) {
			return nanoTime - this.deadline >= 0 || !this.time.isAfter(this.clock.instant());
		}

	}

}
