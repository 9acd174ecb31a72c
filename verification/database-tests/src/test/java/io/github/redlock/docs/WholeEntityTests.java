/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.github.redlock.LockContentionException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.test.AutoConfigureRedlock;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Runs the transaction guide's example in which a rename writes the whole entity. */
@SpringBootTest(properties = "redlock.locks.product.wait-time=0")
@AutoConfigureRedlock
class WholeEntityTests {

	@Autowired
	private Catalog catalog;

	@Autowired
	private Products products;

	@Autowired
	private TransactionTemplate transaction;

	@Test
	void unlockedRenameUndoesLockedChangeOfStock() {
		this.products.save(new Product());
		this.transaction.executeWithoutResult((status) -> {
			this.catalog.rename(1, "lamp");
			sellOnAnotherThread();
		});
		assertThat(this.products.findById(1L).orElseThrow().stock).isEqualTo(10);
	}

	@Test
	void lockedRenameExcludesChangeOfStock() {
		this.products.save(new Product());
		this.transaction.executeWithoutResult((status) -> {
			this.catalog.renameUnderLock(1, "lamp");
			assertThatExceptionOfType(CompletionException.class).isThrownBy(this::sellOnAnotherThread)
				.withCauseInstanceOf(LockContentionException.class);
		});
		sellOnAnotherThread();
		assertThat(this.products.findById(1L).orElseThrow().stock).isEqualTo(9);
	}

	private void sellOnAnotherThread() {
		CompletableFuture.runAsync(() -> this.catalog.sell(1), (task) -> new Thread(task).start()).join();
	}

	@Configuration(proxyBeanMethods = false)
	@AutoConfigurationPackage
	@ImportAutoConfiguration({ DataSourceAutoConfiguration.class, HibernateJpaAutoConfiguration.class,
			TransactionAutoConfiguration.class })
	@EnableJpaRepositories(considerNestedRepositories = true)
	@Import(Catalog.class)
	static class Application {

	}

	@Entity(name = "product")
	static class Product {

		@Id
		long id = 1;

		String name = "light";

		int stock = 10;

		void setName(String name) {
			this.name = name;
		}

	}

	interface Products extends JpaRepository<Product, Long> {

	}

	static class Catalog {

		@Autowired
		private Products products;

		@DistributedLock(name = "product", key = "#id", waitTimeString = "5s")
		@Transactional
		public void sell(long id) {
			this.products.findById(id).orElseThrow().stock--;
		}

		// Wrong: it also writes the stock that it has read
		@Transactional
		public void rename(long id, String name) {
			this.products.findById(id).orElseThrow().setName(name);
		}

		// Right: it takes the same lock as the methods that change the stock
		@DistributedLock(name = "product", key = "#id", waitTimeString = "5s")
		@Transactional
		public void renameUnderLock(long id, String name) {
			this.products.findById(id).orElseThrow().setName(name);
		}

	}

}
