/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.github.redlock.internal.aop.LockAnnotations;
import jakarta.persistence.Cacheable;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.spi.PersistenceUnitInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Warns at startup about database libraries that can lose updates under a lock. */
final class UnprotectedStacks {

	static final String DS_TRANSACTIONAL = "com.baomidou.dynamic.datasource.annotation.DSTransactional";

	static final String ECLIPSE_LINK = "org.eclipse.persistence.jpa.PersistenceProvider";

	private static final Logger logger = LoggerFactory.getLogger(UnprotectedStacks.class);

	private UnprotectedStacks() {
	}

	/** Warn about the caches of JPA that the fencing table cannot protect. */
	static void checkCaches(ListableBeanFactory beanFactory) {
		if (beanFactory.containsBean("openEntityManagerInViewInterceptor")) {
			logger
				.warn("The fencing table and spring.jpa.open-in-view are both enabled. A locked method reuses the entities"
						+ " that its request has already loaded, and the fencing table cannot protect those. Set"
						+ " spring.jpa.open-in-view=false and load each entity under the lock. Alternatively, add @Version,"
						+ " with which conflicting calls fail and this warning remains");
		}
		if (Stream.of(ECLIPSE_LINK, "org.springframework.orm.jpa.JpaTransactionManager")
			.allMatch((name) -> ClassUtils.isPresent(name, UnprotectedStacks.class.getClassLoader()))) {
			EclipseLink.checkSharedCaches(beanFactory);
		}
	}

	/**
	 * Warn if a bean uses the transactions of dynamic-datasource, which bypass Spring's.
	 */
	static void checkDynamicDataSource(ConfigurableListableBeanFactory beanFactory) {
		List<String> beans = Stream.of(beanFactory.getBeanDefinitionNames())
			.filter((name) -> usesDsTransactional(AutoProxyUtils.determineTargetClass(beanFactory, name)))
			.toList();
		if (!beans.isEmpty()) {
			logger.warn("The beans {} use @DSTransactional, which is not a Spring-managed transaction. A lock that is"
					+ " acquired inside it is released before the commit, so updates can be lost, and it is never fenced."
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
		catch (IllegalStateException ex) {
			// The class refers to a library that is not on the classpath.
			return false;
		}
	}

	/** Loaded only if JPA is on the classpath. */
	private static final class EclipseLink {

		private EclipseLink() {
		}

		static void checkSharedCaches(ListableBeanFactory beanFactory) {
			beanFactory.getBeanProvider(EntityManagerFactory.class)
				.stream()
				.distinct()
				.forEach(EclipseLink::checkSharedCache);
		}

		private static void checkSharedCache(EntityManagerFactory factory) {
			if (factory instanceof EntityManagerFactoryInfo info && info.getPersistenceProvider() != null
					&& info.getPersistenceProvider().getClass().getName().startsWith("org.eclipse.persistence.")
					&& sharesEntities(factory, info.getPersistenceUnitInfo())) {
				logger
					.warn("The fencing table and EclipseLink's shared cache are both enabled in the persistence unit '{}'."
							+ " A locked transaction can read an outdated entity from that cache and overwrite the update of"
							+ " another instance. Set the shared cache mode to NONE. Alternatively, add @Version, with which"
							+ " conflicting calls fail and this warning remains", info.getPersistenceUnitName());
			}
		}

		private static boolean sharesEntities(EntityManagerFactory factory, @Nullable PersistenceUnitInfo unit) {
			Map<String, Object> properties = factory.getProperties();
			String mode = String.valueOf(properties.getOrDefault("jakarta.persistence.sharedCache.mode",
					(unit != null) ? unit.getSharedCacheMode() : ""));
			boolean byDefault = !mode.equals("ENABLE_SELECTIVE")
					&& !"false".equalsIgnoreCase(String.valueOf(properties.get("eclipselink.cache.shared.default")));
			return !mode.equals("NONE") && (byDefault || factory.getMetamodel()
				.getEntities()
				.stream()
				.map((entity) -> AnnotationUtils.findAnnotation(entity.getJavaType(), Cacheable.class))
				.anyMatch((cacheable) -> cacheable != null && cacheable.value()));
		}

	}

}
