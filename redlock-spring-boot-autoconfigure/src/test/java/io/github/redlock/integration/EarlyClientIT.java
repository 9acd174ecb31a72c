/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a client that other beans need while Spring holds the lock of its bean factory.
 */
class EarlyClientIT {

	@AutoClose
	private final RedisServers servers = new RedisServers(1);

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
		.withPropertyValues(this.servers.properties());

	@Test
	void checksNodeListAfterSingletonsExistAndBeforeStartupEnds() {
		this.runner.withBean(SmartInitializingSingleton.class, () -> () -> assertThat(hasHeartbeat()).isFalse())
			.run((context) -> assertThat(context.getBean(DefaultRedlock.class).startupConflict()).isDone());
	}

	@Test
	void beanLocksAfterCheckWhileItIsCreated() {
		this.runner.withBean(Migration.class)
			.run((context) -> assertThat(context.getBean(Migration.class).checked).isTrue());
	}

	@Test
	void lazyClientChecksNodeListWhenItIsCreated() {
		this.runner
			.withInitializer(
					(context) -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
			.run((context) -> assertThat(context.getBean(DefaultRedlock.class).startupConflict()).isDone());
	}

	private boolean hasHeartbeat() {
		try (Jedis jedis = this.servers.server(0).connect()) {
			return !jedis.keys("*:instances").isEmpty();
		}
	}

	static class Migration {

		private final boolean checked;

		Migration(DefaultRedlock redlock) {
			this.checked = redlock.using("migration",
					(lock) -> redlock.startupConflict().toCompletableFuture().isDone());
		}

	}

}
