/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

import io.github.redlock.Redlock;
import io.github.redlock.internal.aop.DistributedLockAdvisor;
import io.github.redlock.internal.aop.DistributedLockAttributes;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.aop.LockedBeans;
import io.github.redlock.internal.aop.ResultKind;
import io.github.redlock.internal.client.Proxies;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Predicts which transaction managers will run under a fenced lock, so that their tables
 * can be opened at startup. A manager that is missed opens its table at its first locked
 * transaction.
 *
 * @param beanFactory contains the application's beans
 * @param advisor parses the lock annotations
 */
record FencingNeeds(ConfigurableListableBeanFactory beanFactory, DistributedLockAdvisor advisor) {

	/** The qualifier that stands for the application's default manager. */
	static final String DEFAULT_MANAGER = "";

	/**
	 * Return the qualifiers of those managers. Call this method before
	 * {@link DestructionOrder} makes further beans depend on {@link Redlock}.
	 */
	Set<String> qualifiers() {
		Set<String> qualifiers = new HashSet<>();
		TransactionAttributeSource transactions = new AnnotationTransactionAttributeSource(false);
		for (String name : this.beanFactory.getBeanDefinitionNames()) {
			LockedBeans.lockedTypes(this.beanFactory, name).forEach((type) -> {
				for (Method method : LockAnnotations.lockedMethods(type)) {
					// A method without a transaction of its own can call one that has.
					TransactionAttribute transaction = transactions.getTransactionAttribute(method, type);
					if ((transaction == null || !transaction.isReadOnly())
							&& this.advisor.attributes(method, type).stream().anyMatch(FencingNeeds::isFenced)) {
						String qualifier = (transaction != null) ? transaction.getQualifier() : null;
						qualifiers.add(StringUtils.hasText(qualifier) ? qualifier : DEFAULT_MANAGER);
					}
				}
			});
		}
		if (injectsRedlock()) {
			qualifiers.add(DEFAULT_MANAGER);
		}
		return qualifiers;
	}

	private static boolean isFenced(DistributedLockAttributes lock) {
		try {
			return lock.kind() != ResultKind.PUBLISHER && Proxies.findClient(lock.redlock().get()).isPresent()
					&& lock.isFenced();
		}
		catch (IllegalArgumentException ex) {
			// The annotation conflicts with the properties, which the validator explains.
			return false;
		}
	}

	private boolean injectsRedlock() {
		return Stream
			.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(this.beanFactory, Redlock.class, true, false))
			.flatMap((name) -> Stream.of(this.beanFactory.getDependentBeans(name)))
			.anyMatch(this::isApplicationBean);
	}

	/** Return whether a bean is defined outside this library's auto-configurations. */
	private boolean isApplicationBean(String name) {
		if (!this.beanFactory.containsBeanDefinition(name)
				|| !(this.beanFactory.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)) {
			return false;
		}
		Method factory = definition.getResolvedFactoryMethod();
		Class<?> origin = (factory != null) ? factory.getDeclaringClass() : this.beanFactory.getType(name, false);
		return origin != null && !ClassUtils.getPackageName(origin).equals(ClassUtils.getPackageName(getClass()));
	}

}
