/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.github.redlock.internal.scope.BoundScopes;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Reports the calls of one Spring Data repository to the listener of its transaction
 * manager. Unlike {@code findById}, a derived query begins no transaction, so the
 * listener would not see what a holder reads with it before {@code save}.
 */
final class RepositoryQueries implements MethodInterceptor {

	private static final String REPOSITORY = "org.springframework.data.repository.Repository";

	/** The property of a repository's factory bean that names its manager. */
	private static final String MANAGER = "transactionManager";

	/** The name of the manager, with its aliases. */
	private final List<String> names;

	private final Map<String, TransactionListener> listeners;

	private RepositoryQueries(List<String> names, Map<String, TransactionListener> listeners) {
		this.names = names;
		this.listeners = listeners;
	}

	/**
	 * Advise a bean if it is a repository with blocking transactions.
	 * @param listeners the listeners by the names of their managers, to which that of a
	 * lazy manager is added later
	 */
	static void advise(Object bean, String beanName, ConfigurableListableBeanFactory beanFactory,
			Map<String, TransactionListener> listeners) {
		if (bean instanceof Advised proxy && isRepository(proxy) && beanFactory.containsBeanDefinition(beanName)
				&& beanFactory.getMergedBeanDefinition(beanName)
					.getPropertyValues()
					.get(MANAGER) instanceof String manager) {
			List<String> names = Stream.concat(Stream.of(manager), Stream.of(beanFactory.getAliases(manager))).toList();
			for (Advisor advisor : proxy.getAdvisors()) {
				if (advisor.getAdvice() instanceof TransactionInterceptor) {
					proxy.addAdvisor(proxy.indexOf(advisor) + 1,
							new DefaultPointcutAdvisor(new RepositoryQueries(names, listeners)));
				}
			}
		}
	}

	private static boolean isRepository(Advised proxy) {
		return !proxy.isFrozen()
				&& Stream.of(proxy.getProxiedInterfaces()).anyMatch((type) -> type.getName().equals(REPOSITORY));
	}

	@Override
	public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		if (!BoundScopes.ofCurrentThread().isEmpty() && mayQuery(invocation.getMethod())) {
			this.names.stream()
				.filter(this.listeners::containsKey)
				.findFirst()
				.map(this.listeners::get)
				.ifPresent(TransactionListener::beforeQuery);
		}
		return invocation.proceed();
	}

	/** A default method sends its queries through the proxy again. */
	private static boolean mayQuery(Method method) {
		return !method.isDefault() && method.getDeclaringClass() != Object.class;
	}

}
