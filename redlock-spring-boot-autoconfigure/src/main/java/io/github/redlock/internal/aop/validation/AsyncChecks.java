/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.lang.reflect.Method;
import java.util.concurrent.Future;

import io.github.redlock.internal.aop.AsyncAdvice;
import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.ResultKind;
import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.client.Proxies;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.config.TaskManagementConfigUtils;

/**
 * Rejects a lock that would not reach the thread of an {@code @Async} method.
 */
final class AsyncChecks {

	private final ConfigurableListableBeanFactory beanFactory;

	AsyncChecks(ConfigurableListableBeanFactory beanFactory) {
		this.beanFactory = beanFactory;
	}

	/**
	 * Reject a lock that would be released as soon as its method has been submitted to an
	 * executor. Only the finished proxy shows this, because post-processors can add
	 * advice regardless of its order value, or wrap one proxy in another.
	 */
	static void checkOrder(Advised bean) {
		boolean lockedByOuterProxy = false;
		for (Advised proxy : Proxies.nested(bean)) {
			boolean locked = lockedByOuterProxy;
			for (Advisor advisor : proxy.getAdvisors()) {
				if (advisor instanceof DistributedLockAdvisor) {
					locked = true;
					lockedByOuterProxy |= !isRepeatedByInnerProxy(advisor, proxy);
				}
				if (locked) {
					rejectAsyncMethods(AopProxyUtils.ultimateTargetClass(bean), advisor);
				}
			}
		}
	}

	/**
	 * In this case, the advice leaves a method that an inner proxy submits to that proxy.
	 */
	private static boolean isRepeatedByInnerProxy(Advisor advisor, Advised proxy) {
		return AopProxyUtils.getSingletonTarget(proxy) instanceof Advised inner
				&& inner.indexOf(advisor.getAdvice()) >= 0;
	}

	private static void rejectAsyncMethods(Class<?> type, Advisor advisor) {
		for (Method method : LockAnnotations.lockedMethods(type)) {
			if (AsyncAdvice.submits(advisor, method, type)) {
				throw new MethodDescription(method).unsupported(
						"the lock advice runs outside the @Async advice, so the lock would not guard the thread on which the method runs",
						"Remove 'order' from @EnableAsync, or move the locked code to another bean and call it from the @Async method");
			}
		}
	}

	/**
	 * Reject a method that {@code @EnableAsync(mode = ASPECTJ)} submits to an executor.
	 * That aspect is part of the method's code, so it runs behind every proxy. It leaves
	 * other return types alone, even in a class with {@code @Async}.
	 */
	void rejectWovenAsync(Method method, Class<?> type) {
		if ((method.getReturnType() == void.class || Future.class.isAssignableFrom(method.getReturnType()))
				&& this.beanFactory.containsBean(TaskManagementConfigUtils.ASYNC_EXECUTION_ASPECT_BEAN_NAME)
				&& ResultKind.isAsync(method, type)) {
			throw new MethodDescription(method).unsupported(
					"with @EnableAsync(mode = ASPECTJ), @Async is woven into the method and runs inside the lock advice, so"
							+ " the lock would not guard the thread on which the method runs",
					"Remove 'mode' from @EnableAsync, or move the locked code to another bean and call it from the @Async method");
		}
	}

}
