/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.util.stream.Stream;

import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.autoproxy.AbstractAutoProxyCreator;
import org.springframework.aop.framework.autoproxy.InfrastructureAdvisorAutoProxyCreator;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Keeps the beans of a child context that lacks the lock auto-configuration from running
 * unlocked. The parent learns of such a context only after its refresh.
 */
final class ChildContexts {

	private ChildContexts() {
	}

	/** Reject the beans that exist now, and a lazy or scoped one when it is created. */
	static void rejectUnproxiedBeans(ConfigurableListableBeanFactory child) {
		UnproxiedBeans unproxied = new UnproxiedBeans();
		child.addBeanPostProcessor(unproxied);
		for (String name : child.getBeanDefinitionNames()) {
			Object singleton = child.getSingleton(name);
			if (singleton instanceof Advised) {
				// Other advice, such as that of @Async, can hide the class of the bean.
				unproxied.postProcessAfterInitialization(singleton, name);
			}
			else if (singleton instanceof FactoryBean<?> factory && factory.isSingleton() && isInjected(child, name)) {
				unproxied.postProcessAfterInitialization(child.getBean(name), name);
			}
			else if (isInjectedPrototype(child, name) && !mayApplyAdvisorOfParent(child)) {
				UnproxiedBeans.rejectIfAnnotated(child, name);
			}
		}
	}

	/** The bean factory no longer knows the instances of such a bean. */
	private static boolean isInjectedPrototype(ConfigurableListableBeanFactory child, String name) {
		return !child.getMergedBeanDefinition(name).isSingleton() && isInjected(child, name);
	}

	private static boolean isInjected(ConfigurableListableBeanFactory child, String name) {
		return child.getDependentBeans(name).length > 0;
	}

	/** The creator for infrastructure advisors ignores those of a parent context. */
	private static boolean mayApplyAdvisorOfParent(ConfigurableListableBeanFactory child) {
		return Stream.of(child.getBeanNamesForType(AbstractAutoProxyCreator.class, true, false))
			.anyMatch((name) -> !child.isTypeMatch(name, InfrastructureAdvisorAutoProxyCreator.class));
	}

}
