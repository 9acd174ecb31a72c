/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.util.stream.Stream;

import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.ProxyProcessorSupport;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Predicts whether Spring will proxy a bean with a subclass or with a JDK proxy. A bean's
 * {@code @Proxyable} takes precedence over the application's default.
 */
final class ProxyTypes {

	private final ConfigurableListableBeanFactory beanFactory;

	ProxyTypes(ConfigurableListableBeanFactory beanFactory) {
		this.beanFactory = beanFactory;
	}

	boolean isSubclass(Class<?> type, String beanName) {
		if (AutoProxyUtils.shouldProxyTargetClass(this.beanFactory, beanName) || !new Interfaces().suffice(type)) {
			return true;
		}
		return !exposesInterfaces(beanName) && isSubclassByDefault();
	}

	private boolean exposesInterfaces(String beanName) {
		return this.beanFactory.containsBeanDefinition(beanName) && this.beanFactory.getBeanDefinition(beanName)
			.hasAttribute(AutoProxyUtils.EXPOSED_INTERFACES_ATTRIBUTE);
	}

	private boolean isSubclassByDefault() {
		return Stream.of(AutoProxyUtils.DEFAULT_PROXY_CONFIG_BEAN_NAME, AopConfigUtils.AUTO_PROXY_CREATOR_BEAN_NAME)
			.filter(this.beanFactory::containsBeanDefinition)
			.map((name) -> this.beanFactory.getBeanDefinition(name).getPropertyValues().get("proxyTargetClass"))
			.anyMatch(Boolean.TRUE::equals);
	}

	/**
	 * Applies Spring's rule for a JDK proxy, which counts inherited interfaces, but
	 * neither markers nor callbacks such as {@link AutoCloseable}.
	 */
	private static final class Interfaces extends ProxyProcessorSupport {

		private static final long serialVersionUID = 1L;

		boolean suffice(Class<?> type) {
			ProxyFactory factory = new ProxyFactory();
			setProxyClassLoader(type.getClassLoader());
			evaluateProxyInterfaces(type, factory);
			return !factory.isProxyTargetClass();
		}

	}

}
