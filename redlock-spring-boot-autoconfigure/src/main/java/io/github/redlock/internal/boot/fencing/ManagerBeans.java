/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.fencing;

import java.util.ArrayList;
import java.util.List;

import io.github.redlock.internal.transaction.fencing.ManagedDatabase;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;

/** The transaction manager beans of an application context and its ancestors. */
record ManagerBeans(ConfigurableListableBeanFactory beanFactory) {

	private static final Logger logger = LoggerFactory.getLogger(ManagerBeans.class);

	/** Return their names, without creating a bean. */
	List<String> names() {
		List<String> names = new ArrayList<>(List.of(BeanFactoryUtils
			.beanNamesForTypeIncludingAncestors(this.beanFactory, TransactionManager.class, true, false)));
		names.removeIf(ScopedProxyUtils::isScopedTarget);
		return names;
	}

	/** Return the manager of a transaction without a qualifier, creating a lazy one. */
	@Nullable TransactionManager obtainDefault() {
		TransactionManagementConfigurer configurer = this.beanFactory
			.getBeanProvider(TransactionManagementConfigurer.class)
			.getIfUnique();
		return (configurer != null) ? configurer.annotationDrivenTransactionManager()
				: this.beanFactory.getBeanProvider(PlatformTransactionManager.class).getIfUnique();
	}

	void createLazyDefault() {
		try {
			obtainDefault();
		}
		catch (BeanCreationException ex) {
			logger.debug("The lazy transaction manager is not available yet", ex);
		}
	}

	/**
	 * Create the lazy or scoped default manager, so that it can be checked. If it has no
	 * database, create all managers, because another may have one.
	 */
	void createOneWithDatabase() {
		if (!(obtainDefault() instanceof PlatformTransactionManager manager)
				|| ManagedDatabase.dataSourceOf(manager) == null) {
			this.beanFactory.getBeansOfType(PlatformTransactionManager.class);
		}
	}

}
