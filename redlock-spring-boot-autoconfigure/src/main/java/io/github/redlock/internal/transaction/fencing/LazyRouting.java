/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.SQLException;
import java.util.Set;

import javax.sql.DataSource;

import jakarta.persistence.EntityManagerFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;

/**
 * Recognizes data sources that choose their database only at the first statement of a
 * transaction. An application can then select its tenant inside the transactional method.
 * Fencing would break that, because it sends the first statement before the method runs,
 * so the method would write to the default tenant. The startup fails for such a setup.
 */
public final class LazyRouting {

	/**
	 * Data sources that always connect to the same database. Their subclasses do not
	 * count, because a subclass could route.
	 */
	private static final Set<String> FIXED = Set.of("com.zaxxer.hikari.HikariDataSource",
			"org.apache.commons.dbcp2.BasicDataSource", "org.apache.tomcat.jdbc.pool.DataSource",
			"com.mchange.v2.c3p0.ComboPooledDataSource", "org.springframework.jdbc.datasource.DriverManagerDataSource",
			"org.springframework.jdbc.datasource.SimpleDriverDataSource");

	private LazyRouting() {
	}

	/**
	 * Return whether the data source might delay choosing its database until the
	 * transaction's first statement.
	 */
	public static boolean isPossible(PlatformTransactionManager manager, DataSource dataSource) {
		DataSource lazyTarget = lazyTarget(dataSource);
		return (lazyTarget != null) ? !isFixed(lazyTarget) : !isFixed(dataSource) && connectsLazily(manager);
	}

	private static @Nullable DataSource lazyTarget(DataSource dataSource) {
		try {
			return dataSource.isWrapperFor(LazyConnectionDataSourceProxy.class)
					? dataSource.unwrap(LazyConnectionDataSourceProxy.class).getTargetDataSource() : null;
		}
		catch (SQLException ex) {
			// Some data sources do not support unwrapping.
			return null;
		}
	}

	private static boolean isFixed(DataSource dataSource) {
		return dataSource instanceof EmbeddedDatabase || FIXED.contains(ClassUtils.getUserClass(dataSource).getName());
	}

	/** Return whether Hibernate is set to get its connection only at the first query. */
	private static boolean connectsLazily(PlatformTransactionManager manager) {
		return ManagedDatabase.JPA && manager instanceof JpaTransactionManager jpa
				&& jpa.getResourceFactory() instanceof EntityManagerFactory factory && Boolean.parseBoolean(String
					.valueOf(factory.getProperties().get("hibernate.connection.provider_disables_autocommit")));
	}

}
