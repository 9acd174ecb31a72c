/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.stream.Stream;

import io.github.redlock.internal.aop.cron.CronScheduler;
import io.github.redlock.internal.aop.validation.DistributedLockValidator;
import io.github.redlock.internal.concurrent.SystemTimeSource;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/**
 * Wraps the scheduler in a {@link CronScheduler} if the application uses
 * {@code @ScheduledLock}, and fails the startup if a task relies on that in vain. As a
 * configurer, it follows those of the application. As a listener, it follows the
 * scheduling of the tasks.
 */
final class ScheduledLockConfigurer implements SchedulingConfigurer, ApplicationListener<ContextRefreshedEvent> {

	/** This advice finds ShedLock's annotation only in a task that is not wrapped. */
	private static final String SHEDLOCK_SCHEDULER_ADVISOR = "net.javacrumbs.shedlock.spring.aop.SchedulerProxyScheduledLockAdvisor";

	private final DistributedLockValidator validator;

	private final ListableBeanFactory beanFactory;

	private @Nullable ScheduledTaskRegistrar registrar;

	private @Nullable CronScheduler scheduler;

	ScheduledLockConfigurer(DistributedLockValidator validator, ListableBeanFactory beanFactory) {
		this.validator = validator;
		this.beanFactory = beanFactory;
	}

	@Override
	public void configureTasks(ScheduledTaskRegistrar registrar) {
		if (!this.validator.hasScheduledLocks()) {
			return;
		}
		if (isProxiedByShedLock()) {
			this.validator.requireHoldAtLeast("ShedLock proxies the scheduler",
					"Remove interceptMode = PROXY_SCHEDULER from @EnableSchedulerLock");
			return;
		}
		this.registrar = registrar;
		TaskScheduler target = registrar.getScheduler();
		if (target != null) {
			this.scheduler = new CronScheduler(target, SystemTimeSource::systemNanoTime);
			registrar.setTaskScheduler(this.scheduler);
		}
	}

	private boolean isProxiedByShedLock() {
		return Stream
			.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(this.beanFactory, Advisor.class, true, false))
			.map((name) -> this.beanFactory.getType(name, false))
			.anyMatch((type) -> type != null && type.getName().equals(SHEDLOCK_SCHEDULER_ADVISOR));
	}

	@Override
	public void onApplicationEvent(ContextRefreshedEvent event) {
		if (this.registrar != null && (this.scheduler == null
				|| !(this.scheduler.isObserving() || this.scheduler.equals(this.registrar.getScheduler())))) {
			this.validator.requireHoldAtLeast("a SchedulingConfigurer has replaced or removed the scheduler",
					"Let that configurer set a scheduler, and annotate it with @Order(0)");
		}
	}

}
