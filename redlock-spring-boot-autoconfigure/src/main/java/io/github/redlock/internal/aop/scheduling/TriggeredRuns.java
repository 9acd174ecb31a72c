/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.scheduling;

import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Field;
import java.util.Set;
import java.util.stream.Collectors;

import io.github.redlock.internal.aop.cron.CronExecution;
import io.github.redlock.internal.scope.BoundScopes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.util.ReflectionUtils;

/**
 * Tells the runs that a {@link Trigger} has started from manual ones. A pooled scheduler
 * runs a task on the thread that evaluates the trigger, so the stack shows the trigger.
 * <p>
 * A {@link SimpleAsyncTaskScheduler}, which Spring Boot uses for virtual threads, starts
 * a new thread instead, whose stack is the same as for a manual run. Only its decorator
 * runs on the trigger's thread. This class therefore extends that decorator, and adds a
 * frame to the stack of each triggered run. Thread-safe.
 */
public final class TriggeredRuns implements TaskDecorator {

	private static final Logger logger = LoggerFactory.getLogger(TriggeredRuns.class);

	private static final String TRIGGER = "org.springframework.scheduling.concurrent.ReschedulingRunnable";

	/** Its trigger only looks for messages, each of which can request a manual run. */
	private static final String POLLER = "org.springframework.integration.endpoint.PollingConsumer";

	private final TaskDecorator original;

	private TriggeredRuns(TaskDecorator original) {
		this.original = original;
	}

	/**
	 * Return whether a trigger has started the current work on every instance, without a
	 * time that can be reserved. A lock around that work may already select one instance.
	 */
	public static boolean isUnreserved() {
		return CronExecution.current() == null && BoundScopes.ofCurrentThread().isEmpty() && isCalledByTrigger();
	}

	private static boolean isCalledByTrigger() {
		Set<String> callers = StackWalker.getInstance()
			.walk((frames) -> frames.map(StackFrame::getClassName).collect(Collectors.toSet()));
		return (callers.contains(TRIGGER) || callers.contains(Triggered.class.getName())) && !callers.contains(POLLER);
	}

	/**
	 * Mark the triggered runs of a scheduler. Spring offers no accessor for the existing
	 * decorator, so this method reads its field, or else leaves the scheduler alone.
	 * @param scheduler the scheduler itself instead of a proxy, whose fields are empty
	 */
	public static void mark(SimpleAsyncTaskScheduler scheduler) {
		try {
			Field field = SimpleAsyncTaskExecutor.class.getDeclaredField("taskDecorator");
			ReflectionUtils.makeAccessible(field);
			TaskDecorator original = (TaskDecorator) field.get(scheduler);
			if (!(original instanceof TriggeredRuns)) {
				scheduler.setTaskDecorator(new TriggeredRuns((original != null) ? original : (task) -> task));
			}
		}
		catch (ReflectiveOperationException | RuntimeException ex) {
			logger.debug("Cannot mark the triggered runs of {}", scheduler, ex);
		}
	}

	@Override
	public Runnable decorate(Runnable task) {
		Runnable decorated = this.original.decorate(task);
		return isUnreserved() ? new Triggered(decorated) : decorated;
	}

	private record Triggered(Runnable task) implements Runnable {

		@Override
		public void run() {
			this.task.run();
		}

	}

}
