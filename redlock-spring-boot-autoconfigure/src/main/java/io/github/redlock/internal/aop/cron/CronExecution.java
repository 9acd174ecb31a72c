/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.cron;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.internal.core.event.LockObservation.Work;
import io.github.redlock.internal.core.reservation.Reservations;
import io.github.redlock.internal.core.reservation.ScheduledTime;
import io.github.redlock.internal.scope.LockClaim;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

/**
 * One execution of a cron task on this instance. Each {@code @ScheduledLock} call in it
 * reserves the latest time that is due. A late call therefore never requests an older
 * time, and a reservation can expire after the following time.
 * <p>
 * A method that has reserved its time sees the execution {@linkplain #insideJob() from
 * the inside}, where calls are manual: they reserve nothing, and are not retried. Suppose
 * that an import job calls an index job, which another instance has already run for that
 * time. No other instance runs the import, so a reservation could only make it skip that
 * call.
 * <p>
 * Thread-safe.
 */
public final class CronExecution {

	/**
	 * Not a scoped value, because a locked method could then no longer fork into a
	 * {@code StructuredTaskScope} of its caller. The JDK rejects a changed binding there.
	 */
	private static final ThreadLocal<@Nullable CronExecution> CURRENT = new ThreadLocal<>();

	/** How far the clock of another instance can be behind without repeating a time. */
	private static final Duration CLOCK_MARGIN = Duration.ofMinutes(1);

	/** Stands for the next interval if an expression is too rare for Spring's search. */
	private static final Duration NEVER = Duration.ofDays(366);

	/** Long enough for a restart of Redis or a planned failover. */
	private static final Duration MAX_RETRY_TIME = Duration.ofSeconds(10);

	private final AtomicBoolean called = new AtomicBoolean();

	private final Reservations.Execution reserved = new Reservations.Execution();

	private final Runnable task;

	private final CronTrigger trigger;

	private final Clock clock;

	private final Instant planned;

	private final boolean insideJob;

	CronExecution(Runnable task, CronTrigger trigger, Clock clock, Instant planned) {
		this(task, trigger, clock, planned, false);
	}

	private CronExecution(Runnable task, CronTrigger trigger, Clock clock, Instant planned, boolean insideJob) {
		this.task = task;
		this.trigger = trigger;
		this.clock = clock;
		this.planned = planned;
		this.insideJob = insideJob;
	}

	/** Return the execution that is running on the current thread, if any. */
	public static @Nullable CronExecution current() {
		return CURRENT.get();
	}

	/** Record the current execution in a call, which may continue on another thread. */
	public static void attachTo(MethodInvocation call) {
		((ProxyMethodInvocation) call).setUserAttribute(CronExecution.class.getName(), current());
	}

	/** Return the execution that has made a call, if any. */
	public static @Nullable CronExecution of(MethodInvocation call) {
		Object attached = ((ProxyMethodInvocation) call).getUserAttribute(CronExecution.class.getName());
		return (attached instanceof CronExecution execution) ? execution : current();
	}

	/** Run work with an execution as the current one, and then restore the former one. */
	public static <T extends @Nullable Object, X extends Throwable> T within(@Nullable CronExecution execution,
			Work<T, X> work) throws X {
		CronExecution former = CURRENT.get();
		CURRENT.set(execution);
		try {
			return work.run();
		}
		finally {
			CURRENT.set(former);
		}
	}

	/** Run work without a result {@linkplain #within within} an execution. */
	public static void runWithin(@Nullable CronExecution execution, Runnable work) {
		CronExecution.<@Nullable Void, RuntimeException>within(execution, () -> {
			work.run();
			return null;
		});
	}

	/** Return this execution as a method sees it that has reserved its time. */
	public CronExecution insideJob() {
		return this.insideJob ? this : new CronExecution(this.task, this.trigger, this.clock, this.planned, true);
	}

	/** Return whether an enclosing method has reserved its time, so calls are manual. */
	public boolean isInsideJob() {
		return this.insideJob;
	}

	/**
	 * Prepare the reservations of a call.
	 * @param scheduledBean the target of the call if its method has {@code @Scheduled}.
	 * All schedules of that method then count as one task, although Spring has a task for
	 * each
	 */
	public Reservations.Request request(Reservations reservations, LockClaim claim, @Nullable Object scheduledBean) {
		Instant now = this.clock.instant();
		Instant due = latestDue(now);
		Object task = (scheduledBean != null) ? List.of(this.task.toString(), System.identityHashCode(scheduledBean))
				: this.task;
		return reservations.request(this.reserved, task, new ScheduledTime(due, next(due).plus(CLOCK_MARGIN), now),
				claim.resources(), claim.options());
	}

	/**
	 * Record a {@code @ScheduledLock} call. Only the first call of an execution may
	 * retry. If Redis restarted without its data in the middle of a loop over tenants, a
	 * later call would find no reservations, and repeat the work of other instances.
	 * @return whether this is the first call
	 */
	public boolean recordCall() {
		return !this.called.getAndSet(true);
	}

	/**
	 * Return how much longer this execution may wait for a quorum. The limit of a tenth
	 * of the interval leaves the scheduler's threads to other tasks during a long outage.
	 * It counts from the scheduled time, so that tasks that are due together do not wait
	 * one after the other.
	 */
	Duration timeLeftForRetries(@Nullable Duration failFastAfter) {
		Duration limit = Collections
			.min(List.of(MAX_RETRY_TIME, Duration.between(this.planned, next(this.planned)).dividedBy(10),
					Objects.requireNonNullElse(failFastAfter, MAX_RETRY_TIME)));
		Duration late = Duration.between(this.planned, this.clock.instant());
		// A clock that was set back must not lengthen the wait.
		return late.isNegative() ? limit : limit.minus(late);
	}

	/**
	 * Return the latest time that is due, or the planned time after an early start. The
	 * search bisects, because a clock can jump by years.
	 */
	private Instant latestDue(Instant now) {
		Instant due = this.planned;
		Instant limit = now;
		while (!next(due).isAfter(now)) {
			Instant middle = due.plus(Duration.between(due, limit).dividedBy(2));
			if (next(middle).isAfter(now)) {
				limit = middle;
			}
			else {
				due = next(middle);
			}
		}
		return due;
	}

	private Instant next(Instant after) {
		SimpleTriggerContext context = new SimpleTriggerContext(this.clock);
		context.update(after, after, after);
		return Objects.requireNonNullElse(this.trigger.nextExecution(context), after.plus(NEVER));
	}

}
