/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.scheduling;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.internal.aop.DistributedLockAttributes;
import io.github.redlock.internal.aop.cron.CronExecution;
import io.github.redlock.internal.aop.key.MethodDescription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/**
 * Fails a run of a cron job that nothing keeps from running on each instance in turn. A
 * job console, for example, takes Spring's tasks and passes them to a scheduler itself.
 * The library then does not learn the scheduled times, and reserves none. The startup
 * cannot fail for that, because other applications remove the tasks to disable
 * scheduling.
 * <p>
 * Only a run that a trigger has started is known to happen on every instance. If Spring's
 * task is run in another way, that can be a manual run, or a timer of the application.
 * Such a run proceeds, with one warning for each method. So does a call under another
 * lock, which may already select one instance. Thread-safe.
 */
final class UnreservedTasks {

	private static final Logger logger = LoggerFactory.getLogger(UnreservedTasks.class);

	private final Set<MethodDescription> reported = ConcurrentHashMap.newKeySet();

	/**
	 * Check a call on the thread of its caller, whose stack reveals a scheduled task.
	 * @throws io.github.redlock.RedlockConfigurationException if the call must not run
	 */
	void check(List<DistributedLockAttributes> locks) {
		for (DistributedLockAttributes lock : locks) {
			if (CronExecution.current() != null || !lock.description().scheduled()
					|| lock.options().holdAtLeast().isPresent()) {
				continue;
			}
			boolean triggered = TriggeredRuns.isUnreserved();
			// The hold can also come from redlock.locks.
			if ((triggered || isCalledByScheduledTask()) && lock.effectiveOptions().holdAtLeast().isEmpty()) {
				report(lock.description(), triggered);
			}
		}
	}

	private void report(MethodDescription task, boolean triggered) {
		if (triggered) {
			throw task.missing("holdAtLeast",
					"because a trigger whose times cannot be reserved has started this run, so each instance would run the"
							+ " job in turn. The application has probably rescheduled the task or replaced its trigger",
					"Set holdAtLeast to more than any instance can lag behind the first, and well below the interval."
							+ " If only one instance has that trigger, set it to \"0\"");
		}
		if (this.reported.add(task)) {
			logger
				.warn("{} has no scheduled time to reserve. That is harmless for a manual run. If a timer or another task"
						+ " starts it on each instance, each can run it in turn, so set 'holdAtLeast' to more than any instance"
						+ " can lag behind the first, and well below the interval. For a fixed rate or delay, use 95% of the"
						+ " interval", task);
		}
	}

	private static boolean isCalledByScheduledTask() {
		return StackWalker.getInstance()
			.walk((frames) -> frames.map(StackFrame::getClassName)
				.anyMatch((name) -> name.equals(ScheduledMethodRunnable.class.getName())
						|| name.startsWith(Task.class.getName() + "$")));
	}

}
