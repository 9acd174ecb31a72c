/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.github.redlock.internal.core.concurrent.SystemTimeSource;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.DefaultJpaDialect;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The JDBC database behind one transaction manager: its data source, its default
 * isolation level, and its fencing table if it has one. This class is thread-safe.
 */
public final class ManagedDatabase {

	static final boolean JPA = ClassUtils.isPresent("org.springframework.orm.jpa.JpaTransactionManager",
			ManagedDatabase.class.getClassLoader());

	final FencingFailureLog failures = new FencingFailureLog(SystemTimeSource::systemNanoTime);

	private final DataSource dataSource;

	private final @Nullable Supplier<FencingTable> table;

	/** The default isolation level, which is cached because reading it costs a query. */
	private volatile @Nullable Integer defaultIsolation;

	ManagedDatabase(DataSource dataSource, @Nullable Supplier<FencingTable> table) {
		this.dataSource = dataSource;
		this.table = table;
	}

	/**
	 * Return the database of a JDBC or JPA transaction manager, if any.
	 * @param table supplies the fencing table, or {@code null} if it is disabled
	 */
	public static @Nullable ManagedDatabase of(PlatformTransactionManager manager,
			@Nullable Supplier<FencingTable> table) {
		DataSource dataSource = dataSourceOf(manager);
		return (dataSource != null) ? new ManagedDatabase(dataSource, table) : null;
	}

	/**
	 * Return the JPA or Hibernate session factory of a manager, or {@code null} for JDBC.
	 */
	public static @Nullable Object sessionFactoryOf(PlatformTransactionManager manager) {
		return (manager instanceof ResourceTransactionManager owner
				&& !(owner.getResourceFactory() instanceof DataSource)) ? owner.getResourceFactory() : null;
	}

	/** Return the data source of a JDBC or JPA transaction manager, if any. */
	public static @Nullable DataSource dataSourceOf(PlatformTransactionManager manager) {
		if (JPA && manager instanceof JpaTransactionManager jpa) {
			return jpa.getDataSource();
		}
		return (manager instanceof ResourceTransactionManager owner
				&& owner.getResourceFactory() instanceof DataSource dataSource) ? dataSource : null;
	}

	/**
	 * Return whether a JPA manager lacks the vendor's dialect that exposes its
	 * connection.
	 */
	public static boolean hidesConnection(PlatformTransactionManager manager) {
		return JPA && manager instanceof JpaTransactionManager jpa
				&& jpa.getJpaDialect().getClass() == DefaultJpaDialect.class;
	}

	/**
	 * Return whether two data sources are identical or equal. {@code equals} alone is not
	 * enough, because a proxy that forwards that method to its target, as JavaMelody's
	 * does, is not equal to itself.
	 */
	public static boolean isSame(DataSource dataSource, @Nullable DataSource other) {
		return Objects.equals(dataSource, other);
	}

	/** Return the holder of the connection that is bound to this thread, if any. */
	public @Nullable Object boundConnection() {
		return TransactionSynchronizationManager.getResource(this.dataSource);
	}

	/** Return the fencing table, or {@code null} if this database does not have one. */
	public @Nullable FencingTable fencingTable() {
		FencingTable table = (this.table != null) ? this.table.get() : null;
		return (table != null && isSame(table.dataSource(), this.dataSource)) ? table : null;
	}

	public Optional<FencingTableName> fencingTableName() {
		return Optional.ofNullable(fencingTable()).map(FencingTable::name);
	}

	/**
	 * Return the isolation level of the open transaction in this database.
	 * @param declared the level that the transaction declares, if any
	 */
	int isolation(@Nullable Integer declared) {
		Integer level = (declared != null) ? declared : this.defaultIsolation;
		if (level == null) {
			level = new JdbcTemplate(this.dataSource).<Integer>execute(Connection::getTransactionIsolation);
			this.defaultIsolation = level;
		}
		return level;
	}

}
