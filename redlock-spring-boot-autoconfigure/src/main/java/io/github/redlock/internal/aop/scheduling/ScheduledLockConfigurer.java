/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.scheduling;

import java.util.stream.Stream;

import io.github.redlock.internal.aop.cron.CronScheduler;
import io.github.redlock.internal.aop.validation.ScheduleChecks;
import io.github.redlock.internal.client.Proxies;
import io.github.redlock.internal.core.concurrent.SystemTimeSource;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.TaskSchedulerRouter;

/**
 * Wraps the scheduler in a {@link CronScheduler} if the application uses
 * {@code @ScheduledLock}. If the scheduler cannot be wrapped, no scheduled time is
 * reserved, so the startup fails for a task without {@code holdAtLeast}.
 * <p>
 * This configurer runs after the application's own configurers, so that it wraps their
 * scheduler. Once the context is refreshed, it checks that none has replaced the wrapper.
 */
public final class ScheduledLockConfigurer implements SchedulingConfigurer, ApplicationListener<ContextRefreshedEvent> {

	/** This advice finds ShedLock's annotation only in a task that is not wrapped. */
	private static final String SHEDLOCK_SCHEDULER_ADVISOR = "net.javacrumbs.shedlock.spring.aop.SchedulerProxyScheduledLockAdvisor";

	/** This decorator also decides by the task whether to lock it. */
	private static final String SHEDLOCK_SCHEDULER = "net.javacrumbs.shedlock.spring.LockableTaskScheduler";

	private final ScheduleChecks checks;

	private final ListableBeanFactory beanFactory;

	private @Nullable ScheduledTaskRegistrar registrar;

	private @Nullable CronScheduler scheduler;

	public ScheduledLockConfigurer(ScheduleChecks checks, ListableBeanFactory beanFactory) {
		this.checks = checks;
		this.beanFactory = beanFactory;
	}

	@Override
	public void configureTasks(ScheduledTaskRegistrar registrar) {
		if (!this.checks.hasScheduledLocks()) {
			this.checks.requireHoldAtLeastOfLaterBeans("the class of its bean was unknown at startup",
					"Declare that class as the return type of the @Bean method");
			return;
		}
		if (isProxiedByShedLock()) {
			this.checks.requireHoldAtLeast("ShedLock proxies the scheduler",
					"Remove interceptMode = PROXY_SCHEDULER from @EnableSchedulerLock if no @SchedulerLock method is final");
			return;
		}
		TaskScheduler target = registrar.getScheduler();
		if (isDecoratedByShedLock(target)) {
			this.checks.requireHoldAtLeast("ShedLock decorates the scheduler",
					"Remove the LockableTaskScheduler if no other job relies on it for its lock");
			return;
		}
		markTriggeredRuns(target);
		this.registrar = registrar;
		if (target != null) {
			this.scheduler = new CronScheduler(target, SystemTimeSource::systemNanoTime);
			registrar.setTaskScheduler(this.scheduler);
		}
	}

	/** The application can reschedule a task on any of its schedulers. */
	private void markTriggeredRuns(@Nullable TaskScheduler target) {
		Stream<SimpleAsyncTaskScheduler> beans = BeanFactoryUtils
			.beansOfTypeIncludingAncestors(this.beanFactory, SimpleAsyncTaskScheduler.class, false, false)
			.values()
			.stream();
		Stream.concat(Stream.ofNullable(actualScheduler(target)), beans).map(Proxies::unwrap).forEach((each) -> {
			if (each instanceof SimpleAsyncTaskScheduler async && !AopUtils.isAopProxy(async)) {
				TriggeredRuns.mark(async);
			}
		});
	}

	private @Nullable Object actualScheduler(@Nullable TaskScheduler scheduler) {
		return (scheduler instanceof TaskSchedulerRouter) ? defaultScheduler() : scheduler;
	}

	private boolean isDecoratedByShedLock(@Nullable TaskScheduler scheduler) {
		Object actual = actualScheduler(scheduler);
		return actual != null && actual.getClass().getName().equals(SHEDLOCK_SCHEDULER);
	}

	/** Return the bean that Spring uses for a task without a qualifier. */
	private @Nullable Object defaultScheduler() {
		String name = TaskSchedulerRouter.DEFAULT_TASK_SCHEDULER_BEAN_NAME;
		Object unique = this.beanFactory.getBeanProvider(TaskScheduler.class).getIfUnique();
		return (unique == null && this.beanFactory.containsBean(name)) ? this.beanFactory.getBean(name) : unique;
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
			this.checks.requireHoldAtLeast("a SchedulingConfigurer has replaced or removed the scheduler",
					"Let that configurer set a scheduler, and annotate its class with @Order(0)");
		}
		// Each child context publishes its own refresh to this listener.
		this.registrar = null;
	}

}
