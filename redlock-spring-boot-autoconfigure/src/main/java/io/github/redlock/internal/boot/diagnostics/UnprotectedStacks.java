/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.diagnostics;

import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.internal.aop.LockAnnotations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ReflectionUtils;

/** Warns at startup about database libraries that can lose updates under a lock. */
public final class UnprotectedStacks {

	public static final String DS_TRANSACTIONAL = "com.baomidou.dynamic.datasource.annotation.DSTransactional";

	private static final Logger logger = LoggerFactory.getLogger(UnprotectedStacks.class);

	private UnprotectedStacks() {
	}

	/**
	 * Warn if a bean uses the transactions of dynamic-datasource, which bypass Spring's.
	 */
	public static void checkDynamicDataSource(ConfigurableListableBeanFactory beanFactory) {
		List<String> beans = Stream.of(beanFactory.getBeanDefinitionNames())
			.filter((name) -> usesDsTransactional(AutoProxyUtils.determineTargetClass(beanFactory, name)))
			.toList();
		if (!beans.isEmpty()) {
			logger.warn("The beans {} use @DSTransactional, which is not a Spring-managed transaction. It is neither"
					+ " fenced nor rolled back if a lock is lost, and a lock that is acquired inside it is rejected."
					+ " Acquire the lock before the transaction begins. This warning then remains. To fence a transaction"
					+ " that uses only one data source, also replace @DSTransactional with @Transactional and @DS",
					beans);
		}
	}

	private static boolean usesDsTransactional(@Nullable Class<?> type) {
		try {
			return type != null && LockAnnotations.isCandidate(type)
					&& Stream.concat(Stream.of(type), Stream.of(ReflectionUtils.getAllDeclaredMethods(type)))
						.anyMatch((element) -> MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY)
							.isPresent(DS_TRANSACTIONAL));
		}
		catch (IllegalStateException _) {
			// The class refers to a library that is not on the classpath.
			return false;
		}
	}

}
