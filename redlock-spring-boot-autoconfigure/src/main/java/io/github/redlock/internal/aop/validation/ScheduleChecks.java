/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.internal.aop.DistributedLockAttributes;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.cron.ScheduleIntervals;
import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.core.options.MessageValues;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringValueResolver;

/** Reports a scheduled task that would run more or less often than its schedule says. */
public final class ScheduleChecks {

	private static final Logger logger = LoggerFactory.getLogger(ScheduleChecks.class);

	private final DistributedLockAdvisor advisor;

	private final ConfigurableListableBeanFactory beanFactory;

	private final StringValueResolver placeholders;

	private boolean foundScheduledLock;

	/** A method that only the reservation of its scheduled times protects. */
	private @Nullable MethodDescription withoutHold;

	ScheduleChecks(DistributedLockAdvisor advisor, ConfigurableListableBeanFactory beanFactory) {
		this.advisor = advisor;
		this.beanFactory = beanFactory;
		// The scheduler reports an undefined property, but only if scheduling is enabled.
		this.placeholders = Placeholders.of(beanFactory)::apply;
	}

	void check(Method method, Class<?> type, List<DistributedLockAttributes> locks) {
		Set<Scheduled> schedules = LockAnnotations.schedules(method);
		this.foundScheduledLock |= locks.stream().anyMatch((lock) -> lock.description().scheduled());
		findWithoutHold(method, locks).ifPresent((description) -> this.withoutHold = description);
		if (schedules.isEmpty() || locks.isEmpty()) {
			return;
		}
		MethodDescription task = new MethodDescription(method);
		Duration holdAtLeast = Collections
			.max(locks.stream().map((lock) -> lock.effectiveOptions().holdAtLeast().orElse(Duration.ZERO)).toList());
		if (holdAtLeast.isZero() && locks.stream().noneMatch((lock) -> lock.description().scheduled())) {
			if (isRunningCronJob(schedules)) {
				PlainCronLock.reject(method, type, locks);
			}
			logger
				.warn("{} combines @Scheduled with a plain @DistributedLock, so each instance can run the task in turn."
						+ " Use @ScheduledLock with a name of its own to run it on only one instance at each scheduled time."
						+ " Keep @DistributedLock too if other code uses that lock, and during the rolling update."
						+ " With a fixed rate or delay, also set holdAtLeast in @ScheduledLock to 95% of the interval, or to"
						+ " \"0\" for a poller that each instance may run. If each instance must run the task, as for a local cache, move the lock to a"
						+ " method of another bean instead, and give it a wait time", task);
		}
		ScheduleIntervals.shortest(schedules, this.placeholders)
			.filter((period) -> holdAtLeast.compareTo(period) >= 0 && !holdAtLeast.isZero())
			.ifPresent((period) -> logger
				.warn("{} is scheduled every {}, but holdAtLeast = {} keeps it locked for longer,"
						+ " so executions are skipped on all instances. Ignore this warning if that is intended. {}",
						task, MessageValues.format(period), MessageValues.format(holdAtLeast), holdAdvice(schedules)));
	}

	/** A profile or a test can disable the scheduler, or one schedule. */
	private boolean isRunningCronJob(Set<Scheduled> schedules) {
		return ScheduleIntervals.areAllCron(schedules, this.placeholders)
				&& ScheduleIntervals.shortest(schedules, this.placeholders).isPresent() && this.beanFactory
					.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, false, false).length > 0;
	}

	/**
	 * A cron job does not need a hold of nearly its interval. After a late start, such a
	 * hold would make all instances skip the next run.
	 */
	private String holdAdvice(Set<Scheduled> schedules) {
		return ScheduleIntervals.areAllCron(schedules, this.placeholders)
				? "Use @ScheduledLock without holdAtLeast, which reserves each scheduled time. If the job needs a hold,"
						+ " choose more than any instance can lag behind the first, and well below the interval"
				: ScheduleIntervals.holdAdvice(schedules, this.placeholders);
	}

	/** Check a child context whose scheduler the library has not wrapped. */
	void checkUnconfiguredChild() {
		if (this.beanFactory.getBeansOfType(ScheduledAnnotationBeanPostProcessor.class, false, false)
			.values()
			.stream()
			.anyMatch((scheduling) -> !scheduling.getScheduledTasks().isEmpty())) {
			requireHoldAtLeast("its child context lacks the lock auto-configuration",
					"Add @ImportAutoConfiguration(DistributedLockAutoConfiguration.class) to the child context");
		}
	}

	/** Return whether the validation has found a {@code @ScheduledLock} method. */
	public boolean hasScheduledLocks() {
		return this.foundScheduledLock;
	}

	/**
	 * Reject a task without {@code holdAtLeast}, because its times cannot be observed.
	 * This also applies to {@linkplain #requireHoldAtLeastOfLaterBeans later beans}.
	 * @throws io.github.redlock.RedlockConfigurationException if there is such a task
	 */
	public void requireHoldAtLeast(String reason, String remedy) {
		if (this.withoutHold != null) {
			rejectWithoutHold(this.withoutHold, reason, remedy);
		}
		requireHoldAtLeastOfLaterBeans(reason, remedy);
	}

	/**
	 * Reject a task without {@code holdAtLeast} when its bean is created. The validation
	 * at startup misses a lazy bean whose {@code @Bean} method declares a general type.
	 */
	public void requireHoldAtLeastOfLaterBeans(String reason, String remedy) {
		this.beanFactory.addBeanPostProcessor(new BeanPostProcessor() {

			@Override
			public Object postProcessBeforeInitialization(Object bean, String beanName) {
				findTaskWithoutHold(ClassUtils.getUserClass(bean))
					.ifPresent((task) -> rejectWithoutHold(task, reason, remedy));
				return bean;
			}

		});
	}

	private static void rejectWithoutHold(MethodDescription task, String reason, String remedy) {
		throw task.missing("holdAtLeast", "because " + reason + ", so the scheduled times cannot be reserved",
				remedy + ", or set holdAtLeast to more than the clock difference between the instances plus any wait"
						+ " for a scheduler thread, and to less than the interval");
	}

	private Optional<MethodDescription> findTaskWithoutHold(Class<?> type) {
		return LockAnnotations.lockedMethods(type)
			.stream()
			.filter((method) -> !LockAnnotations.schedules(method).isEmpty())
			.flatMap((method) -> findWithoutHold(method, this.advisor.attributes(method, type)).stream())
			.findFirst();
	}

	/** Return the lock of a scheduled method that only a reservation protects. */
	private Optional<MethodDescription> findWithoutHold(Method method, List<DistributedLockAttributes> locks) {
		return locks.stream()
			.filter((lock) -> lock.description().scheduled() && lock.options().holdAtLeast().isEmpty())
			.filter((_) -> LockAnnotations.schedules(method)
				.stream()
				.anyMatch((each) -> !Scheduled.CRON_DISABLED.equals(this.placeholders.resolveStringValue(each.cron()))))
			.map(DistributedLockAttributes::description)
			.findFirst();
	}

}
