/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.internal.aop.LockAnnotations;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Tracks the beans that the container has created, to distinguish them from objects that
 * were registered as existing instances, such as test mocks. Spring never proxies an
 * object that was registered as an existing instance.
 */
final class CreatedBeanTracker {

	private static final String BEAN_NAME = CreatedBeanTracker.class.getName();

	private final Set<String> names = ConcurrentHashMap.newKeySet();

	/**
	 * Start tracking the beans that the given factory creates.
	 */
	static void record(ConfigurableListableBeanFactory beanFactory) {
		if (!beanFactory.containsSingleton(BEAN_NAME)) {
			CreatedBeanTracker tracker = new CreatedBeanTracker();
			beanFactory.registerSingleton(BEAN_NAME, tracker);
			// Add the post-processor directly instead of registering it as a bean.
			// Otherwise, Spring would count it twice and wrongly warn that application
			// beans are not eligible for all post-processors.
			beanFactory.addBeanPostProcessor(tracker.new Recorder());
		}
	}

	/**
	 * Return whether the container created the given bean. If tracking is not active,
	 * every bean is assumed to have been created by the container.
	 */
	static boolean contains(ConfigurableListableBeanFactory beanFactory, String beanName) {
		return !(beanFactory.getSingleton(BEAN_NAME) instanceof CreatedBeanTracker tracker)
				|| tracker.names.contains(beanName);
	}

	private final class Recorder implements BeanPostProcessor {

		@Override
		public @Nullable Object postProcessAfterInitialization(Object bean, String beanName) {
			if (LockAnnotations.isCandidate(ClassUtils.getUserClass(bean))) {
				CreatedBeanTracker.this.names.add(beanName);
			}
			return bean;
		}

	}

}
