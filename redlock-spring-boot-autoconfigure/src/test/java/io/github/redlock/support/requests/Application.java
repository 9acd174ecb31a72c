/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import java.sql.Connection;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** The beans that a request uses. The library has its default settings. */
final class Application {

	static final String LOCK = "shop";

	final EntityManagerFactory factory;

	final EntityManager entities;

	final JpaTransactionManager transactions;

	final JdbcTemplate jdbc;

	final Redlock redlock;

	final Service service;

	final Rival rival;

	final Tables tables;

	final boolean usesMySql;

	private Application(BeanFactory beans, DataSource dataSource) {
		this.factory = beans.getBean(EntityManagerFactory.class);
		this.entities = SharedEntityManagerCreator.createSharedEntityManager(this.factory);
		this.transactions = beans.getBean(JpaTransactionManager.class);
		this.jdbc = new JdbcTemplate(dataSource);
		this.redlock = beans.getBean(Redlock.class);
		this.service = beans.getBean(Service.class);
		this.rival = new Rival(dataSource);
		this.usesMySql = "MySQL"
			.equals(this.jdbc.execute((Connection each) -> each.getMetaData().getDatabaseProductName()));
		this.tables = new Tables(this.jdbc, this.usesMySql);
	}

	static void run(DataSource dataSource, Consumer<Application> work) {
		new ApplicationContextRunner().withClassLoader(Application.class.getClassLoader())
			.withConfiguration(
					AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory")
			.withBean("dataSource", DataSource.class, () -> dataSource)
			.withUserConfiguration(Persistence.class)
			.run((context) -> work.accept(new Application(context, dataSource)));
	}

	@EnableTransactionManagement
	@Import(Service.class)
	static class Persistence {

		@Bean
		LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(dataSource);
			factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
			factory.setManagedTypes(PersistenceManagedTypes.of(Stream.of(Shop.class.getClasses())
				.filter((type) -> type.isAnnotationPresent(Entity.class))
				.map(Class::getName)
				.sorted()
				.toArray(String[]::new)));
			factory.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create-only"));
			return factory;
		}

		@Bean
		JpaTransactionManager transactionManager(EntityManagerFactory factory) {
			return new JpaTransactionManager(factory);
		}

	}

	public static class Service {

		@DistributedLock(name = LOCK, key = "#key")
		public void locked(String key, Runnable work) {
			work.run();
		}

		@DistributedLock(name = LOCK, key = "#key")
		@Transactional
		public void lockedTx(String key, Runnable work) {
			work.run();
		}

		@DistributedLock(name = LOCK, key = "#key")
		@Transactional(readOnly = true)
		public void lockedReadOnly(String key, Runnable work) {
			work.run();
		}

		@DistributedLock(name = LOCK, key = "#key")
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		public void lockedNew(String key, Runnable work) {
			work.run();
		}

	}

}
