/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.scheduling;

import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Supplier;

import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.internal.aop.DistributedLockAttributes;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.ReactiveSection;
import io.github.redlock.internal.aop.ResultKind;
import io.github.redlock.internal.aop.cron.CronExecution;
import io.github.redlock.internal.client.Proxies;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.function.SingletonSupplier;

/**
 * Attaches the current {@link CronExecution} to a {@code @ScheduledLock} call before any
 * other advice runs, because {@code @Async} and reactive retries continue on another
 * thread. No order value can achieve this position, because their post-processors add
 * their advice first. The advice is therefore inserted into existing proxies.
 */
public final class CronExecutionPostProcessor implements BeanPostProcessor, AopInfrastructureBean {

	private static final Pointcut SCHEDULED_LOCKS = new StaticMethodMatcherPointcut() {

		@Override
		public boolean matches(Method method, Class<?> targetClass) {
			return LockAnnotations.find(method, targetClass)
				.stream()
				.anyMatch((annotation) -> annotation.getRoot().getType() == ScheduledLock.class);
		}

	};

	private final UnreservedTasks unreserved = new UnreservedTasks();

	private final Supplier<DistributedLockAdvisor> lockAdvisor;

	/**
	 * Create a post-processor.
	 * @param lockAdvisor supplies the advisor lazily, because post-processors are created
	 * before other beans
	 */
	public CronExecutionPostProcessor(Supplier<DistributedLockAdvisor> lockAdvisor) {
		this.lockAdvisor = SingletonSupplier.of(lockAdvisor);
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (!(bean instanceof Advised outermost) || bean instanceof AopInfrastructureBean) {
			return bean;
		}
		Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
		if (LockAnnotations.lockedMethods(type)
			.stream()
			.anyMatch((method) -> SCHEDULED_LOCKS.getMethodMatcher().matches(method, type))) {
			for (Advised proxy : Proxies.nested(outermost)) {
				if (!proxy.isFrozen()) {
					proxy.addAdvisor(0, advisor(this::attach));
					if (AopProxyUtils.getSingletonTarget(proxy) instanceof Advised) {
						proxy.addAdvisor(advisor(CronExecutionPostProcessor::passToInnerProxy));
					}
				}
			}
		}
		return bean;
	}

	private static Advisor advisor(MethodInterceptor advice) {
		return new DefaultPointcutAdvisor(SCHEDULED_LOCKS, advice);
	}

	private @Nullable Object attach(MethodInvocation invocation) throws Throwable {
		CronExecution.attachTo(invocation);
		List<DistributedLockAttributes> locks = this.lockAdvisor.get().attributes(invocation);
		this.unreserved.check(locks);
		Object result = invocation.proceed();
		if (result == null || locks.getFirst().kind() != ResultKind.PUBLISHER) {
			return result;
		}
		// Spring calls a reactive method once, and subscribes for each execution.
		return ReactiveSection.attachCronExecution(locks.getFirst().description().method(), result,
				() -> this.unreserved.check(locks));
	}

	private static @Nullable Object passToInnerProxy(MethodInvocation invocation) throws Throwable {
		CronExecution current = CronExecution.current();
		if (current != null && current.isInsideJob()) {
			// The lock advice of this proxy has marked the thread as inside the job. Keep
			// that mark, because the inner proxy may have no lock advice to set it again.
			return invocation.proceed();
		}
		return CronExecution.<@Nullable Object, Throwable>within(CronExecution.of(invocation), invocation::proceed);
	}

}
