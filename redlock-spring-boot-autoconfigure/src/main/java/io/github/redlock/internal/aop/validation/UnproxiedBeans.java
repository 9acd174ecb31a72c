/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.LockedBeans;
import io.github.redlock.internal.aop.key.MethodDescription;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.target.AbstractBeanFactoryBasedTargetSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;

/**
 * Rejects each bean that has locked methods, but no lock advice, when it is created. It
 * serves a child context that lacks the lock auto-configuration, and must follow any
 * auto-proxy creator, which can still apply the advisor of the parent. Thread-safe.
 */
final class UnproxiedBeans implements SmartInstantiationAwareBeanPostProcessor {

	/** The beans of circular references, whose proxy no later callback receives. */
	private final Set<String> proxiedEarly = ConcurrentHashMap.newKeySet();

	/**
	 * Return whether the bean is a proxy that includes the lock advisor. An opaque proxy
	 * does not expose its advisors, so it is assumed to include the lock advisor.
	 */
	static boolean isLocked(@Nullable Object bean) {
		if (bean instanceof Advised proxy) {
			return Stream.of(proxy.getAdvisors()).anyMatch(DistributedLockAdvisor.class::isInstance)
					|| isLocked(AopProxyUtils.getSingletonTarget(proxy));
		}
		return AopUtils.isAopProxy(bean);
	}

	@Override
	public Object getEarlyBeanReference(Object bean, String beanName) {
		if (isLocked(bean)) {
			this.proxiedEarly.add(beanName);
		}
		return bean;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (!isLocked(bean) && !this.proxiedEarly.contains(beanName) && !onlyDelegates(bean)) {
			reject(beanName, LockedBeans.lockedTypes(AopProxyUtils.ultimateTargetClass(bean)));
		}
		return bean;
	}

	/** A scoped or pooled proxy gets its targets from a bean that is checked itself. */
	private static boolean onlyDelegates(Object bean) {
		return bean instanceof Advised proxy && proxy.getTargetSource() instanceof AbstractBeanFactoryBasedTargetSource;
	}

	/** Reject a bean that is known to get no lock advice, if it has locked methods. */
	static void rejectIfAnnotated(ConfigurableListableBeanFactory beanFactory, String beanName) {
		reject(beanName, LockedBeans.lockedTypes(beanFactory, beanName));
	}

	private static void reject(String beanName, Stream<Class<?>> lockedTypes) {
		lockedTypes.flatMap((type) -> LockAnnotations.lockedMethods(type).stream()).findFirst().ifPresent((method) -> {
			throw new MethodDescription(method).unsupported(
					"the bean '" + beanName
							+ "' is in a child context that lacks the lock auto-configuration, so it would"
							+ " run without the lock",
					"Add @ImportAutoConfiguration(DistributedLockAutoConfiguration.class) to the configuration of the"
							+ " child context, or move the bean to its parent");
		});
	}

}
