/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.List;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a context that is stopped and restarted, as for a CRaC checkpoint. */
@Tag("long")
class StoppedContextIT {

	private static final Duration TTL = Duration.ofSeconds(2);

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServers servers = this.opened.add(new RedisServers(3));

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
		.withPropertyValues(this.servers.properties());

	/**
	 * Count the client connections of all servers, excluding the connections that this
	 * method opens.
	 */
	private long connections() {
		return this.servers.servers().stream().mapToLong((server) -> {
			try (Jedis jedis = server.connect()) {
				return jedis.clientList().lines().count() - 1;
			}
		}).sum();
	}

	@ParameterizedTest
	@EnumSource
	void closesConnectionsOnStopAndReopensThemOnStart(ClientType client) {
		this.runner.withPropertyValues("redlock.client-type=" + client).run((context) -> {
			DefaultRedlock redlock = context.getBean(DefaultRedlock.class);
			redlock.acquire("a", TTL).close();
			assertThat(connections()).isPositive();
			this.servers.server(2).kill();
			redlock.acquire("a", TTL).close();
			this.servers.server(2).start();
			context.stop();
			await().untilAsserted(() -> assertThat(connections()).isZero());
			await().during(Duration.ofSeconds(3)).until(() -> connections() == 0);
			context.start();
			assertThat(redlock.acquire("a", TTL).release()).isTrue();
		});
	}

	@Test
	void keepsConnectionsUntilHeldLockIsReleased() {
		this.runner.run((context) -> {
			DefaultRedlock redlock = context.getBean(DefaultRedlock.class);
			LockHandle lock = redlock.acquire(List.of("a"), LockOptions.builder().ttl(TTL).autoExtend(true).build());
			context.stop();
			await().during(TTL.multipliedBy(2)).atMost(TTL.multipliedBy(3)).until(lock::isValid);
			assertThat(lock.release()).isTrue();
			await().untilAsserted(() -> assertThat(connections()).isZero());
			assertThat(this.servers.holding("redlock:a")).isZero();
		});
	}

}
