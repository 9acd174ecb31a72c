/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockMode;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the read/write locks of the guide to shared locks in memory. */
class ReadWriteLockGuideTests {

	@Test
	void examplesRunInDocumentedModes() {
		Store store = new Store();
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class,
					DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory")
			.withBean(Catalog.class, store)
			.run((context) -> {
				context.getBean(Catalog.class).find("book");
				context.getBean(Catalog.class).rebuild();
				readAndDowngrade(context.getBean(Redlock.class), store);
			});
		assertThat(store.modes).containsExactly(LockMode.READ, LockMode.EXCLUSIVE, LockMode.READ, LockMode.EXCLUSIVE,
				LockMode.READ);
	}

	private static void readAndDowngrade(Redlock redlock, Store store) {
		ReadWriteLock catalog = redlock.getReadWriteLock("catalog");
		catalog.readLock().lock();
		try {
			store.find("book");
		}
		finally {
			catalog.readLock().unlock();
		}

		catalog.writeLock().lock();
		try {
			store.rebuild();
			catalog.readLock().lock();
		}
		finally {
			catalog.writeLock().unlock();
		}
		try {
			store.find("book");
		}
		finally {
			catalog.readLock().unlock();
		}
	}

	static class Catalog {

		private final Store store;

		Catalog(Store store) {
			this.store = store;
		}

		@DistributedLock(key = "catalog", mode = LockMode.READ, waitTimeString = "1m")
		public String find(String article) {
			return this.store.find(article);
		}

		@DistributedLock(key = "catalog", waitTimeString = "1m")
		public void rebuild() {
			this.store.rebuild();
		}

	}

	static class Store {

		private final List<LockMode> modes = new ArrayList<>();

		String find(String article) {
			this.modes.add(CurrentLock.get().mode());
			return article;
		}

		void rebuild() {
			this.modes.add(CurrentLock.get().mode());
		}

	}

}
