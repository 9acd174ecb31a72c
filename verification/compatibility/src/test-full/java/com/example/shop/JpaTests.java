/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import javax.sql.DataSource;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests the refusals around JPA and the fencing table with each Hibernate version. */
class JpaTests {

	private final DataSource dataSource = new DriverManagerDataSource("jdbc:h2:mem:jpa;DB_CLOSE_DELAY=-1");

	private final JdbcTemplate jdbc = new JdbcTemplate(this.dataSource);

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory")
		.withBean("entityManagerFactory", LocalContainerEntityManagerFactoryBean.class, this::entityManagerFactory)
		.withBean(JpaTransactionManager.class, () -> new JpaTransactionManager());

	@Test
	void refusesReactiveLock() {
		this.runner.withBean(Sales.class)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("Sales.sellReactively()", "is reactive or suspending"));
	}

	@Test
	void rejectsStaleEntitiesAndFencesTransactions() {
		this.jdbc.batchUpdate("CREATE TABLE item (id BIGINT PRIMARY KEY, sold BIGINT)", "INSERT INTO item VALUES (1, 0)");
		this.runner
			.run((context) -> test(context.getBean(Redlock.class),
					new TransactionTemplate(context.getBean(JpaTransactionManager.class)),
					SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class))));
	}

	private void test(Redlock redlock, TransactionTemplate transaction, EntityManager entities) {
		redlock.run("item", (lock) -> transaction.execute((status) -> entities.find(Item.class, 1L).sold += 5));
		assertThat(this.jdbc.queryForList("SELECT token FROM redlock_fence")).hasSize(1);
		assertThatExceptionOfType(OptimisticLockingFailureException.class)
			.isThrownBy(() -> transaction.executeWithoutResult((status) -> {
				Item managed = entities.find(Item.class, 1L);
				managed.sold++;
				this.jdbc.update("UPDATE item SET sold = 9");
				redlock.run("item", (lock) -> managed.sold++);
			}));
		Item current = entities.find(Item.class, 1L);
		current.sold++;
		assertThatIllegalStateException()
			.isThrownBy(() -> redlock.run("item", (lock) -> transaction.execute((status) -> entities.merge(current))));
		assertThat(this.jdbc.queryForObject("SELECT sold FROM item", Long.class)).isEqualTo(5);
	}

	private LocalContainerEntityManagerFactoryBean entityManagerFactory() {
		LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
		factory.setDataSource(this.dataSource);
		factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
		factory.setManagedTypes(PersistenceManagedTypes.of(Item.class.getName()));
		return factory;
	}

	@Entity(name = "item")
	static class Item {

		@Id
		long id;

		long sold;

	}

	static class Sales {

		@DistributedLock("item")
		public void sell() {
		}

		@DistributedLock("item")
		public Mono<Void> sellReactively() {
			return Mono.empty();
		}

	}

}
