/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.time.Duration;
import java.util.concurrent.FutureTask;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.test.AutoConfigureRedlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.given;

/** Runs the recipe that locks only on a cache miss. */
@SpringJUnitConfig
@AutoConfigureRedlock
class CacheRecipeTests {

	@Autowired
	private Catalog catalog;

	@MockitoBean
	private Events events;

	@Test
	void hitNeedsNoLock(@Autowired InMemoryLocks locks) {
		given(this.events.query(1)).willReturn(new Event(1));
		this.catalog.find(1);
		locks.fail();
		assertThat(this.catalog.find(1)).isEqualTo(new Event(1));
	}

	@Test
	void concurrentMissesComputeEntryOnce(@Autowired Redlock redlock) {
		FutureTask<Event> second = new FutureTask<>(() -> this.catalog.find(2));
		given(this.events.query(2)).willAnswer((call) -> {
			new Thread(second).start();
			await().until(() -> !redlock.status().waiting().isEmpty());
			return new Event(2);
		});
		Event first = this.catalog.find(2);
		assertThat(second).succeedsWithin(Duration.ofSeconds(30)).isSameAs(first);
	}

	record Event(long id) {
	}

	interface Events {

		Event query(long id);

	}

	static class Loader {

		@Autowired
		private Events events;

		@Cacheable("events")
		@DistributedLock(name = "event", key = "#id", waitTimeString = "10s")
		public Event load(long id) {
			return this.events.query(id);
		}

	}

	static class Catalog {

		@Autowired
		private Loader loader;

		@Cacheable("events")
		public Event find(long id) {
			return this.loader.load(id);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableCaching
	@Import({ Loader.class, Catalog.class })
	static class Application {

		@Bean
		CacheManager cacheManager() {
			return new ConcurrentMapCacheManager();
		}

	}

}
