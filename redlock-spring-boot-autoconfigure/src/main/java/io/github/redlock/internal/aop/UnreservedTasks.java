/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.internal.aop.cron.CronExecution;
import io.github.redlock.internal.aop.key.MethodDescription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/**
 * Warns about a cron task that nothing keeps from running on each instance in turn. A job
 * console, for example, takes Spring's tasks and passes them to a scheduler itself. The
 * library then does not learn the scheduled times, and reserves none. The startup cannot
 * fail for that, because other applications remove the tasks to disable scheduling.
 * <p>
 * Each method is reported once. Thread-safe.
 */
final class UnreservedTasks {

	private static final Logger logger = LoggerFactory.getLogger(UnreservedTasks.class);

	private final Set<MethodDescription> reported = ConcurrentHashMap.newKeySet();

	/** Check a call on the thread of its caller, whose stack reveals a scheduled task. */
	void check(List<DistributedLockAttributes> locks) {
		for (DistributedLockAttributes lock : locks) {
			if (CronExecution.current() == null && lock.description().scheduled()
					&& lock.options().holdAtLeast().isEmpty() && isCalledByScheduledTask()
					// The hold can also come from redlock.locks.
					&& lock.effectiveOptions().holdAtLeast().isEmpty() && this.reported.add(lock.description())) {
				logger.warn("{} has no scheduled time to reserve, so each instance can run it in turn. The application"
						+ " has probably rescheduled the task or replaced its trigger. Ignore this warning if the run was"
						+ " started manually or by another kind of task. For a cron trigger, set 'holdAtLeast' to more than any"
						+ " instance can lag behind the first, and well below the interval. For a fixed rate or delay, use 95% of"
						+ " the interval", lock.description());
			}
		}
	}

	private static boolean isCalledByScheduledTask() {
		return StackWalker.getInstance()
			.walk((frames) -> frames.map(StackFrame::getClassName)
				.anyMatch((name) -> name.equals(ScheduledMethodRunnable.class.getName())
						|| name.startsWith(Task.class.getName() + "$")));
	}

}
