/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.SQLException;
import java.util.function.Consumer;

import com.alibaba.druid.pool.DruidDataSource;
import io.github.redlock.Redlock;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs an application with the default settings, in which the item is a JPA entity. */
abstract class AbstractItemContract extends AbstractDatabaseContract {

	@Override
	SpringApplicationBuilder application() {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties(WITHOUT_R2DBC, "spring.jpa.hibernate.ddl-auto=none");
	}

	/** Run a test on another application, in place of the usual one. */
	void with(SpringApplicationBuilder application, Runnable test) {
		ConfigurableApplicationContext usual = this.context;
		try (ConfigurableApplicationContext other = run(application)) {
			use(other);
			test.run();
		}
		finally {
			use(usual);
		}
	}

	private void use(ConfigurableApplicationContext application) {
		this.context = application;
		this.redlock = application.getBean(Redlock.class);
	}

	/** Return the usual application with a Druid pool that has the wall filter. */
	SpringApplicationBuilder behindWall() {
		return application().properties("spring.datasource.type=" + Walled.class.getName());
	}

	Stock stock() {
		return this.context.getBean(Stock.class);
	}

	JdbcTemplate jdbc() {
		return this.context.getBean(JdbcTemplate.class);
	}

	EntityManager entities() {
		return this.context.getBean(EntityManager.class);
	}

	Item item() {
		return entities().find(Item.class, 1L);
	}

	void transaction(Consumer<TransactionTemplate> settings, Runnable work) {
		TransactionTemplate template = new TransactionTemplate(this.context.getBean(PlatformTransactionManager.class));
		settings.accept(template);
		template.executeWithoutResult((status) -> work.run());
	}

	void readOnly(Runnable work) {
		transaction((template) -> template.setReadOnly(true), work);
	}

	/** Share one session, as open-in-view does. */
	void inView(Runnable request) {
		EntityManagerFactory factory = this.context.getBean(EntityManagerFactory.class);
		try (EntityManager session = factory.createEntityManager()) {
			TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(session));
			request.run();
		}
		finally {
			TransactionSynchronizationManager.unbindResource(factory);
		}
	}

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

		@Bean
		PersistenceManagedTypes managedTypes() {
			return PersistenceManagedTypes.of(Item.class.getName());
		}

	}

	/** Other tests scan this package, so the name of the entity must be unique. */
	@Entity(name = "sold_item")
	@Table(name = "item")
	static class Item {

		@Id
		long id;

		long sold;

	}

	public static class Walled extends DruidDataSource {

		private static final long serialVersionUID = 1L;

		public Walled() throws SQLException {
			setFilters("wall");
		}

	}

}
