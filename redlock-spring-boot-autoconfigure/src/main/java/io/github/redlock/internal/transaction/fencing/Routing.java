/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.Advised;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.target.HotSwappableTargetSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;

/**
 * Decides whether a data source may choose between several databases. Each of those needs
 * a fencing table, and only the application knows them. If the data source also connects
 * lazily, a transactional method can select its tenant before its first statement.
 * Fencing sends an earlier one, so that method would write to the default tenant.
 * <p>
 * A data source counts as routing unless it is known not to be. It must be one of the
 * {@link #POOLS}, or unwrap to one without passing one of the {@link #ROUTERS}. Behind a
 * lazy connection, even a wrapper that only selects a schema does harm, so only the
 * {@link #OBSERVERS} may wrap the pool there.
 */
public final class Routing {

	/** Data sources that always connect to the same database. */
	private static final List<String> POOLS = List.of("com.zaxxer.hikari.HikariDataSource",
			"org.apache.commons.dbcp2.BasicDataSource", "org.apache.tomcat.dbcp.dbcp2.BasicDataSource",
			"org.apache.tomcat.jdbc.pool.DataSource", "com.alibaba.druid.pool.DruidDataSource",
			"com.mchange.v2.c3p0.ComboPooledDataSource", "oracle.ucp.jdbc.PoolDataSource",
			"io.agroal.api.AgroalDataSource", "org.vibur.dbcp.ViburDBCPDataSource",
			"org.springframework.jdbc.datasource.DriverManagerDataSource",
			"org.springframework.jdbc.datasource.SimpleDriverDataSource",
			"org.springframework.jdbc.datasource.embedded.EmbeddedDatabase", "org.postgresql.ds.PGSimpleDataSource",
			"com.mysql.cj.jdbc.MysqlDataSource", "org.mariadb.jdbc.MariaDbDataSource",
			"org.mariadb.jdbc.MariaDbPoolDataSource", "org.h2.jdbcx.JdbcDataSource", "org.h2.jdbcx.JdbcConnectionPool");

	/** Routers that unwrap to the pool of their current target. */
	private static final List<String> ROUTERS = List.of(
			"org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource",
			"com.baomidou.dynamic.datasource.ds.AbstractRoutingDataSource",
			"com.mybatisflex.core.datasource.FlexDataSource");

	/** Wrappers that only log or trace. */
	private static final List<String> OBSERVERS = List.of("com.p6spy.engine.spy.P6DataSource",
			"net.ttddyy.dsproxy.support.ProxyDataSource",
			"io.opentelemetry.instrumentation.jdbc.datasource.OpenTelemetryDataSource",
			"com.github.gavlyukovskiy.boot.jdbc.decorator.DecoratedDataSource");

	/** The classes that are looked up by name, and so need a hint in a native image. */
	public static final List<String> DETECTED_CLASSES = Stream.concat(POOLS.stream(), ROUTERS.stream()).toList();

	private Routing() {
	}

	static boolean isPossible(PlatformTransactionManager manager, DataSource dataSource) {
		try {
			if (isPlainPool(dataSource)) {
				return false;
			}
			if (isReplaceable(dataSource) || unwrap(dataSource, ROUTERS).isPresent()) {
				return true;
			}
			if (dataSource.isWrapperFor(LazyConnectionDataSourceProxy.class)) {
				return !isObservedPool(dataSource.unwrap(LazyConnectionDataSourceProxy.class).getTargetDataSource());
			}
			return connectsLazily(manager) ? !isObservedPool(dataSource) : unwrap(dataSource, POOLS).isEmpty();
		}
		catch (SQLException | RuntimeException _) {
			// The data source does not support unwrapping, or has no current target.
			return true;
		}
	}

	/**
	 * Return whether a data source may have another target for read-only transactions.
	 */
	static boolean isLazy(DataSource dataSource) {
		try {
			return dataSource.isWrapperFor(LazyConnectionDataSourceProxy.class);
		}
		catch (SQLException _) {
			return true;
		}
	}

	/**
	 * Return whether a data source is a pool without any code of the application. A
	 * subclass could select a tenant, and so could a scoped proxy.
	 */
	private static boolean isPlainPool(Object dataSource) {
		Class<?> type = ClassUtils.getUserClass(dataSource);
		return !(dataSource instanceof Advised proxy && !proxy.getTargetSource().isStatic())
				&& present(POOLS).anyMatch((pool) -> pool.isInterface() ? pool.isAssignableFrom(type) : pool == type);
	}

	/** Return whether a proxy can get another pool, as in a refresh or tenant scope. */
	private static boolean isReplaceable(@Nullable DataSource dataSource) {
		return dataSource instanceof ScopedObject
				|| (dataSource instanceof Advised proxy && proxy.getTargetSource() instanceof HotSwappableTargetSource)
				|| (dataSource instanceof DelegatingDataSource wrapper && isReplaceable(wrapper.getTargetDataSource()));
	}

	private static boolean isObservedPool(@Nullable DataSource dataSource) throws SQLException {
		if (dataSource == null || !OBSERVERS.contains(ClassUtils.getUserClass(dataSource).getName())) {
			return dataSource != null && isPlainPool(dataSource);
		}
		if (dataSource instanceof DelegatingDataSource observer) {
			return isObservedPool(observer.getTargetDataSource());
		}
		return !dataSource.isWrapperFor(DelegatingDataSource.class)
				&& unwrap(dataSource, POOLS).filter(Routing::isPlainPool).isPresent();
	}

	/** Return the data source itself or one that it wraps, if that has such a type. */
	private static Optional<Object> unwrap(DataSource dataSource, List<String> types) throws SQLException {
		for (Class<?> type : present(types).toList()) {
			if (type.isInstance(dataSource)) {
				return Optional.of(dataSource);
			}
			if (dataSource.isWrapperFor(type)) {
				return Optional.of(Objects.requireNonNullElse(dataSource.unwrap(type), dataSource));
			}
		}
		// Tomcat's pool does not even unwrap to itself.
		return (dataSource instanceof DelegatingDataSource wrapper && wrapper.getTargetDataSource() != null)
				? unwrap(wrapper.getTargetDataSource(), types) : Optional.empty();
	}

	private static Stream<Class<?>> present(List<String> names) {
		ClassLoader loader = Routing.class.getClassLoader();
		return names.stream()
			.filter((name) -> ClassUtils.isPresent(name, loader))
			.map((name) -> ClassUtils.resolveClassName(name, loader));
	}

	/** Return whether Hibernate is set to get its connection only at the first query. */
	private static boolean connectsLazily(PlatformTransactionManager manager) {
		return Boolean.parseBoolean(String.valueOf(
				ManagedDatabase.jpaPropertiesOf(manager).get("hibernate.connection.provider_disables_autocommit")));
	}

}
