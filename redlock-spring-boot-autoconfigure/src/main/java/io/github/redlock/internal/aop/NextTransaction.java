/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.reflect.Method;
import java.util.stream.Stream;

import io.github.redlock.internal.transaction.PostponedUpdate;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.util.StringUtils;

/** Finds out whether the advice of a lock is directly followed by a transaction. */
final class NextTransaction {

	private NextTransaction() {
	}

	/**
	 * Return the manager that a {@link PostponedUpdate} needs, unless a qualifier selects
	 * it.
	 * @param lock the advice of the lock
	 */
	static @Nullable TransactionManager manager(MethodInvocation invocation, Advice lock, BeanFactory beanFactory) {
		Object target = invocation.getThis();
		if (target == null
				|| !(invocation instanceof ProxyMethodInvocation call && call.getProxy() instanceof Advised proxy)) {
			return null;
		}
		Method method = invocation.getMethod();
		Advice next = Stream.of(proxy.getAdvisors())
			.dropWhile((advisor) -> !advisor.getAdvice().equals(lock))
			.skip(1)
			.filter((advisor) -> !(advisor instanceof PointcutAdvisor each) || matches(each, method, target.getClass()))
			.findFirst()
			.map(Advisor::getAdvice)
			.orElse(null);
		if (!(next instanceof TransactionInterceptor interceptor) || next.getClass() != TransactionInterceptor.class
				|| !beginsPlainly(interceptor.getTransactionAttributeSource(), method,
						AopUtils.getTargetClass(target))) {
			return null;
		}
		TransactionManager configured = interceptor.getTransactionManager();
		return (configured != null) ? configured : beanFactory.getBeanProvider(TransactionManager.class).getIfUnique();
	}

	private static boolean matches(PointcutAdvisor advisor, Method method, Class<?> type) {
		Pointcut pointcut = advisor.getPointcut();
		return pointcut.getClassFilter().matches(type) && pointcut.getMethodMatcher().matches(method, type);
	}

	/** The update must neither use up a timeout, nor read what is not committed. */
	private static boolean beginsPlainly(@Nullable TransactionAttributeSource source, Method method, Class<?> type) {
		TransactionAttribute attribute = (source != null) ? source.getTransactionAttribute(method, type) : null;
		return attribute != null && !attribute.isReadOnly() && !StringUtils.hasText(attribute.getQualifier())
				&& !StringUtils.hasText(BeanFactoryAnnotationUtils.getQualifierValue(type))
				&& attribute.getTimeout() == TransactionDefinition.TIMEOUT_DEFAULT
				&& (attribute.getIsolationLevel() == TransactionDefinition.ISOLATION_DEFAULT
						|| attribute.getIsolationLevel() == TransactionDefinition.ISOLATION_READ_COMMITTED)
				&& switch (attribute.getPropagationBehavior()) {
					case TransactionDefinition.PROPAGATION_REQUIRED, TransactionDefinition.PROPAGATION_REQUIRES_NEW,
							TransactionDefinition.PROPAGATION_NESTED ->
						true;
					default -> false;
				};
	}

}
