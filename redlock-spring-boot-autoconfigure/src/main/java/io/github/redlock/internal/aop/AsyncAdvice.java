/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.github.redlock.internal.client.Proxies;
import org.aopalliance.intercept.MethodInvocation;

import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.util.ClassUtils;

/**
 * Finds the advice that submits a method to an executor. An annotation does not show
 * that: {@code @Async} has no effect without {@code @EnableAsync}, which can also name
 * another annotation.
 * <p>
 * That advice is usually part of the proxy that acquires the lock. If a bean is proxied
 * twice, it can be part of the outer proxy instead, which a call of the inner proxy does
 * not reveal. {@link AsyncProxyPostProcessor} therefore reports such outer proxies.
 */
public final class AsyncAdvice {

	/** Holds no proxy, so that a prototype bean can be garbage collected. */
	private final Map<Class<?>, Set<Advisor>> outerAdvisors = new ConcurrentHashMap<>();

	AsyncAdvice() {
	}

	/** Remember the asynchronous advice of a proxy whose target is another proxy. */
	void recordOuterProxy(Advised proxy) {
		Stream.of(proxy.getAdvisors())
			.filter(AsyncAdvice::isAsync)
			.forEach((advisor) -> this.outerAdvisors
				.computeIfAbsent(beanClass(proxy), (_) -> ConcurrentHashMap.newKeySet())
				.add(advisor));
	}

	/** Return whether any proxy of the called bean submits the call to an executor. */
	boolean submits(MethodInvocation invocation) {
		Object proxy = ((ProxyMethodInvocation) invocation).getProxy();
		if (proxy instanceof Advised advised && submits(advised, invocation.getMethod())) {
			return true;
		}
		if (this.outerAdvisors.isEmpty()) {
			return false;
		}
		Class<?> type = beanClass(proxy);
		return this.outerAdvisors.getOrDefault(type, Set.of())
			.stream()
			.anyMatch((advisor) -> submits(advisor, invocation.getMethod(), type));
	}

	/** Return whether a proxy, or a proxy inside it, submits a method to an executor. */
	static boolean submits(Advised outermost, Method method) {
		for (Advised proxy : Proxies.nested(outermost)) {
			for (Advisor advisor : proxy.getAdvisors()) {
				if (isAsync(advisor) && submits(advisor, method, AopProxyUtils.ultimateTargetClass(proxy))) {
					return true;
				}
			}
		}
		return false;
	}

	/** Return whether an advisor submits a method of the given class to an executor. */
	public static boolean submits(Advisor advisor, Method method, Class<?> type) {
		return isAsync(advisor) && advisor instanceof PointcutAdvisor async
				&& async.getPointcut().getClassFilter().matches(type)
				&& async.getPointcut().getMethodMatcher().matches(method, type);
	}

	private static boolean isAsync(Advisor advisor) {
		return advisor.getAdvice() instanceof AsyncExecutionInterceptor;
	}

	private static Class<?> beanClass(Object proxy) {
		return ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(proxy));
	}

}
