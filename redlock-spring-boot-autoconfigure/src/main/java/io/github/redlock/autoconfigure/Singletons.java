/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.stream.Stream;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Tells how far the startup has progressed, without creating a bean. */
final class Singletons {

	private Singletons() {
	}

	/** Return whether no singleton of the given type remains to be created. */
	static boolean allExist(ConfigurableListableBeanFactory beanFactory, Class<?> type) {
		return Stream.of(beanFactory.getBeanNamesForType(type, false, false))
			.map(BeanFactoryUtils::transformedBeanName)
			.allMatch(beanFactory::containsSingleton);
	}

}
