/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.cron;

import java.lang.reflect.Method;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.core.concurrent.Nanos;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.DirectFieldAccessor;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TriggerContext;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.ClassUtils;

/**
 * Runs a cron task as a {@link CronExecution}. Spring does not tell a task its scheduled
 * time, so this class records the times that the trigger plans.
 * <p>
 * A planned time has <em>fired</em> if it is due on the scheduler's clock, or if its
 * delay has elapsed, because the scheduler's timer ignores a clock that is set back. Each
 * time that has fired starts one execution. A further run, such as a retry by a decorator
 * of the scheduler, continues the last execution. Once that execution has succeeded and
 * its thread has planned the next time, a further run is manual.
 * <p>
 * Tracing agents name a span after the method of a {@link ScheduledMethodRunnable}, and
 * custom schedulers read the annotations of that method. This class therefore presents
 * itself as the runnable of the original method. It must not be wrapped in another
 * {@link Task}, for which Datadog's agent starts a second trace. Thread-safe.
 */
final class ObservedCronTask extends ScheduledMethodRunnable {

	private static final Logger logger = LoggerFactory.getLogger(ObservedCronTask.class);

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
		ScheduledMethodRunnable method = methodOf(task);
		super(method.getTarget(), method.getMethod());
		this.task = task;
		this.trigger = trigger;
		this.nanoTime = nanoTime;
	}

	/** Return the scheduled method of a task, or else its {@code run} method. */
	private static ScheduledMethodRunnable methodOf(Runnable task) {
		Runnable original = unwrap(task);
		if (original instanceof ScheduledMethodRunnable scheduled) {
			return scheduled;
		}
		Method run = ClassUtils.getMethodIfAvailable(original.getClass(), "run");
		return new ScheduledMethodRunnable(original, (run != null) ? run : ClassUtils.getMethod(Runnable.class, "run"));
	}

	/**
	 * Remove the wrapper with which a {@link Task} records its outcome. Spring offers no
	 * accessor, so this method reads the same private field as the OpenTelemetry agent.
	 * If that fails, only the name of the task is affected.
	 */
	private static Runnable unwrap(Runnable task) {
		try {
			return (task.getClass().getEnclosingClass() == Task.class
					&& new DirectFieldAccessor(task).getPropertyValue("runnable") instanceof Runnable inner)
							? unwrap(inner) : task;
		}
		catch (RuntimeException ex) {
			logger.debug("Cannot find the method of the scheduled task {}", task, ex);
			return task;
		}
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
		CronExecution.runWithin(execution(), () -> {
			this.succeededOn = null;
			this.task.run();
			this.succeededOn = Thread.currentThread();
		});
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
