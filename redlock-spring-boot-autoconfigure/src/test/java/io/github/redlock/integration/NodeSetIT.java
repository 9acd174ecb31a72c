/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.TcpProxy;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.Jedis;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that the steps of the lifecycle apply to each node set, not only to the first.
 */
@Timeout(60)
class NodeSetIT {

	@AutoClose
	private final RedisServers servers = new RedisServers(3);

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
		.withPropertyValues("redlock.nodes=" + url(0), "redlock.sets.billing.nodes=" + url(1));

	/** The set has one node, so that its check cannot end without the shared server. */
	@Test
	void conflictingNodeListOfSecondSetFailsStartup() {
		try (Redlock running = Redlock.builder().name("billing").node(url(0)).node(url(1)).node(url(2)).build();
				Jedis shared = this.servers.server(1).connect()) {
			String heartbeats = new LockKeys("redlock:").membershipKeys("billing").get(0);
			await().until(() -> shared.zrange(heartbeats, 0, -1).toString().contains("RUNNING"));
			this.runner.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("incompatible"));
			assertThat(running.acquire("report").release()).isTrue();
		}
	}

	@Test
	void duplicateServerInSecondSetFailsStartup() {
		try (TcpProxy alias = new TcpProxy(this.servers.server(1).port())) {
			this.runner
				.withPropertyValues(
						"redlock.sets.billing.nodes=" + url(1) + ",127.0.0.1:" + alias.port() + "," + url(2))
				.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("same server"));
		}
	}

	@Test
	void eachStopDisconnectsSecondSet() {
		this.runner.run((context) -> {
			try (Jedis jedis = this.servers.server(1).connect()) {
				for (int i = 0; i < 2; i++) {
					assertThat(context.getBean("billingRedlock", Redlock.class).acquire("report").release()).isTrue();
					context.stop();
					await().until(() -> jedis.clientList().lines().count() == 1);
					context.start();
				}
			}
		});
	}

	private String url(int server) {
		return "redis://127.0.0.1:" + this.servers.server(server).port();
	}

}
