/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import io.github.redlock.database.AbstractItemContract.Item;
import io.github.redlock.database.WitnessIT.SoldItems;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.ComponentScan.Filter;
import org.springframework.context.annotation.FilterType;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests which connections protect a derived query, in an application whose repository
 * belongs to the second of two databases. {@link WitnessIT} tests the protection itself.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RepositoryQueryIT {

	private final Database first = new Database();

	private final Database second = new Database();

	private ApplicationContextRunner application() {
		new JdbcTemplate(this.second).batchUpdate("CREATE TABLE item (id BIGINT PRIMARY KEY, sold BIGINT)",
				"INSERT INTO item VALUES (1, 0)");
		return DefaultApplications.withoutLocks(this.first)
			.withUserConfiguration(Repositories.class)
			.withBean("entityManagerFactory", LocalContainerEntityManagerFactoryBean.class, () -> {
				LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
				factory.setDataSource(this.second);
				factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
				factory.setManagedTypes(PersistenceManagedTypes.of(Item.class.getName()));
				return factory;
			})
			.withBean("jpa", JpaTransactionManager.class, () -> new JpaTransactionManager(),
					(definition) -> definition.setLazyInit(true))
			.withInitializer((context) -> ((GenericApplicationContext) context).registerAlias("jpa", "items"));
	}

	/** Run a test once both fencing tables are open. */
	private void run(Consumer<Shop> test) {
		application().run((context) -> {
			Shop shop = new Shop(context.getBean(Redlock.class), context.getBean(SoldItems.class),
					context.getBean(JdbcTransactionManager.class));
			shop.locked(() -> Wirings.inTransaction(shop.other, () -> shop.items.save(shop.query())));
			shop.locked(() -> shop.items.save(shop.query()));
			this.first.requests.set(0);
			this.second.requests.set(0);
			test.accept(shop);
		});
	}

	private void assertProtected(Shop shop, Runnable read) {
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> shop.locked(() -> {
			read.run();
			// A former holder commits.
			new JdbcTemplate(this.second).update("UPDATE redlock_fence SET version = version + 1");
			shop.items.save(shop.query());
		})).withMessageContaining("an earlier holder has committed");
	}

	@Test
	void takesOneConnectionForEachLockAndOnlyFromDatabaseOfRepository() {
		run((shop) -> {
			shop.query();
			assertThat(this.second.requests.getAndSet(0)).isOne();
			shop.locked(() -> {
				assertThat(shop.items.toString()).isNotEmpty();
				assertThat(this.second.requests).hasValue(0);
				shop.query();
				shop.query();
			});
			assertThat(this.second.requests).hasValue(3);
			assertThat(this.first.requests).hasValue(0);
		});
	}

	@Test
	void protectsQueryInsideTransactionOfOtherDatabase() {
		run((shop) -> assertProtected(shop, () -> Wirings.inTransaction(shop.other, shop::query)));
	}

	@Test
	void queryDoesNotCreateLazyManager() {
		application().run((context) -> {
			Item item = context.getBean(Redlock.class)
				.using("item", (_) -> context.getBean(SoldItems.class).findByIdEquals(1));
			assertThat(item.sold).isZero();
			assertThat(context.getBeanFactory().containsSingleton("jpa")).isFalse();
		});
	}

	@Test
	void stopsWaitingForConnectionOnceAndLeavesProtectionToNextTransaction() {
		run((shop) -> assertProtected(shop, () -> {
			this.second.stallNext.set(true);
			try {
				assertThat(shop.query().sold).isZero();
				shop.query();
				assertThat(this.second.requests).hasValue(3);
			}
			finally {
				this.second.available.complete(true);
			}
			assertThat(shop.items.findById(1L)).isPresent();
		}));
	}

	private record Shop(Redlock redlock, SoldItems items, PlatformTransactionManager other) {

		void locked(Runnable work) {
			this.redlock.run("item", (_) -> work.run());
		}

		Item query() {
			return this.items.findByIdEquals(1);
		}

	}

	@EnableJpaRepositories(transactionManagerRef = "items", considerNestedRepositories = true,
			includeFilters = @Filter(type = FilterType.ASSIGNABLE_TYPE, classes = SoldItems.class))
	static class Repositories {

	}

	/** Counts the requests for a connection, and lets one wait as a full pool does. */
	private static final class Database extends DelegatingDataSource {

		final AtomicInteger requests = new AtomicInteger();

		final AtomicBoolean stallNext = new AtomicBoolean();

		final CompletableFuture<Boolean> available = new CompletableFuture<>();

		Database() {
			super(DefaultApplications.embeddedDatabase());
		}

		@Override
		public Connection getConnection() throws SQLException {
			this.requests.incrementAndGet();
			if (this.stallNext.getAndSet(false)) {
				this.available.join();
			}
			return super.getConnection();
		}

	}

}
