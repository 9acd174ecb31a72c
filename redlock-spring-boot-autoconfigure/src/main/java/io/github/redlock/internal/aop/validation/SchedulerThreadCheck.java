/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.CronExpression;

/**
 * Warns once if two cron tasks can be due together on the single thread of Spring Boot's
 * scheduler. While one instance runs the first task, another runs the second. The first
 * instance then starts the second task late, and runs it again. Not thread-safe.
 */
final class SchedulerThreadCheck {

	/** Enough for a weekly and a monthly schedule, which meet within 14 months. */
	private static final int MAX_STEPS = 15;

	private static final Instant START = Instant.parse("2024-01-01T00:00:00Z");

	private static final Logger logger = LoggerFactory.getLogger(SchedulerThreadCheck.class);

	private final ConfigurableListableBeanFactory beanFactory;

	private final List<Task> tasks = new ArrayList<>();

	private boolean warned;

	SchedulerThreadCheck(ConfigurableListableBeanFactory beanFactory) {
		this.beanFactory = beanFactory;
	}

	void add(Task task) {
		if (this.warned || !usesSingleThreadOfSpringBoot()) {
			return;
		}
		this.tasks.stream().filter(task::conflictsWith).findFirst().ifPresent((other) -> {
			this.warned = true;
			logger.warn(
					"The tasks {} and {} can be due at the same time, but the scheduler has only one thread."
							+ " A task that starts more than its holdAtLeast time late runs a second time."
							+ " Set spring.task.scheduling.pool.size to the number of scheduled tasks",
					other.name, task.name);
		});
		this.tasks.add(task);
	}

	private boolean usesSingleThreadOfSpringBoot() {
		String[] schedulers = this.beanFactory.getBeanNamesForType(TaskScheduler.class, true, false);
		return schedulers.length == 1 && this.beanFactory.containsBeanDefinition(schedulers[0])
				&& String.valueOf(this.beanFactory.getBeanDefinition(schedulers[0]).getFactoryBeanName())
					.startsWith("org.springframework.boot.autoconfigure.task.")
				&& !hasCustomConfigurer()
				&& this.beanFactory.getBean(schedulers[0]) instanceof ThreadPoolTaskScheduler scheduler
				&& hasOneThread(scheduler);
	}

	/** Actuator has a configurer of its own, which only sets the observation registry. */
	private boolean hasCustomConfigurer() {
		return Stream.of(this.beanFactory.getBeanNamesForType(SchedulingConfigurer.class, true, false))
			.map((name) -> this.beanFactory.getType(name, false))
			.anyMatch((type) -> type == null || !type.getName().startsWith("org.springframework.boot."));
	}

	private static boolean hasOneThread(ThreadPoolTaskScheduler scheduler) {
		// A mock has no executor.
		ScheduledThreadPoolExecutor executor = scheduler.getScheduledThreadPoolExecutor();
		return executor != null && executor.getCorePoolSize() == 1;
	}

	/**
	 * One schedule of a synchronous method with {@code @ScheduledLock}.
	 *
	 * @param holdsBriefly whether {@code holdAtLeast} is less than half of the interval
	 */
	record Task(String name, CronExpression cron, ZoneId zone, boolean holdsBriefly) {

		private boolean conflictsWith(Task other) {
			return !this.name.equals(other.name) && (this.holdsBriefly || other.holdsBriefly) && meets(other);
		}

		/** Let each schedule skip to the other's next time, until both have the same. */
		private boolean meets(Task other) {
			Instant own = dueAtOrAfter(START);
			for (int step = 0; step < MAX_STEPS && own != null; step++) {
				Instant others = other.dueAtOrAfter(own);
				if (own.equals(others)) {
					return true;
				}
				own = (others != null) ? dueAtOrAfter(others) : null;
			}
			return false;
		}

		private @Nullable Instant dueAtOrAfter(Instant time) {
			ZonedDateTime next = this.cron.next(time.minusSeconds(1).atZone(this.zone));
			return (next != null) ? next.toInstant() : null;
		}

	}

}
