/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.reflect.Proxy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Finds the beans that have locked methods. */
public final class LockedBeans {

	private LockedBeans() {
	}

	/**
	 * Return the names of the beans that have locked methods, whether or not they are
	 * proxied.
	 */
	public static String[] names(ConfigurableListableBeanFactory beanFactory) {
		return Stream.of(beanFactory.getBeanDefinitionNames())
			.filter((name) -> lockedTypes(beanFactory, name).findAny().isPresent())
			.toArray(String[]::new);
	}

	/**
	 * Return each type that has locked methods, with the definition of its first bean.
	 */
	public static Map<Class<?>, BeanDefinition> definitions(ConfigurableListableBeanFactory beanFactory) {
		Map<Class<?>, BeanDefinition> definitions = new LinkedHashMap<>();
		for (String name : beanFactory.getBeanDefinitionNames()) {
			lockedTypes(beanFactory, name)
				.forEach((type) -> definitions.putIfAbsent(type, beanFactory.getMergedBeanDefinition(name)));
		}
		return definitions;
	}

	/**
	 * Return the class of a bean if that class has locked methods. If the bean is a JDK
	 * proxy created by another framework, return the interfaces that have locked methods
	 * instead. The proxy class itself would fail validation, because all of its methods
	 * are final.
	 */
	public static Stream<Class<?>> lockedTypes(ConfigurableListableBeanFactory beanFactory, String beanName) {
		Class<?> type = AutoProxyUtils.determineTargetClass(beanFactory, beanName);
		return (type != null) ? lockedTypes(type) : Stream.empty();
	}

	/** Return the types with locked methods of a bean that has the given class. */
	public static Stream<Class<?>> lockedTypes(Class<?> type) {
		Class<?> userClass = ClassUtils.getUserClass(type);
		List<Class<?>> types = Proxy.isProxyClass(userClass) ? List.of(userClass.getInterfaces()) : List.of(userClass);
		return types.stream().filter((each) -> !LockAnnotations.lockedMethods(each).isEmpty());
	}

}
