/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockMetricsAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.support.RedisCluster;
import io.github.redlock.support.RedisSentinel;
import io.github.redlock.support.RedisServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests for replica acknowledgments with Sentinel and Redis Cluster. */
@Tag("long")
@Timeout(120)
class FailoverIT {

	private static final LockOptions LONG_LIVED = LockOptions.builder()
		.ttl(Duration.ofMinutes(5))
		.waitTime(Duration.ofSeconds(20))
		.build();

	private static ApplicationContextRunner runner(ClientType client) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.client-type=" + client);
	}

	/** The replica of a new master counts only after it has acknowledged a write. */
	private static void awaitFirstAcknowledgment(RedisServer master) {
		try (Jedis jedis = master.connect()) {
			jedis.set("{a}first-write", "");
			await().until(() -> jedis.waitReplicas(1, 100) == 1);
		}
	}

	@ParameterizedTest
	@EnumSource
	void plannedSentinelFailoverUnderLoadLosesNoLock(ClientType client) {
		try (RedisSentinel sentinel = new RedisSentinel()) {
			awaitFirstAcknowledgment(sentinel.first());
			runner(client)
				.withPropertyValues("redlock.nodes[0].sentinel.master=" + RedisSentinel.MASTER,
						"redlock.nodes[0].sentinel.nodes=127.0.0.1:" + sentinel.port())
				.run((context) -> {
					Redlock redlock = context.getBean(Redlock.class);
					List<LockHandle> held = new ArrayList<>(List.of(redlock.acquire("first", LONG_LIVED)));
					sentinel.failOver();
					CompletableFuture<Void> promotion = CompletableFuture.runAsync(sentinel::awaitPromotion);
					for (int after = 0; after < 100; after += promotion.isDone() ? 1 : 0) {
						held.add(redlock.acquire("r" + held.size(), LONG_LIVED));
					}
					try (Jedis promoted = sentinel.second().connect()) {
						assertThat(held).allMatch(
								(lock) -> lock.value().equals(promoted.get("redlock:" + lock.resources().get(0))));
					}
					held.forEach(LockHandle::release);
				});
		}
	}

	@ParameterizedTest
	@EnumSource
	void eachClusterShardWaitsForItsOwnReplicas(ClientType client) {
		try (RedisCluster cluster = new RedisCluster()) {
			awaitFirstAcknowledgment(cluster.server(1));
			runner(client).withBean(SimpleMeterRegistry.class)
				.withConfiguration(AutoConfigurations.of(RedlockMetricsAutoConfiguration.class))
				.withPropertyValues("redlock.nodes[0].cluster.nodes=127.0.0.1:" + cluster.server(0).port())
				.run((context) -> {
					Redlock redlock = context.getBean(Redlock.class);
					Iterator<String> unreplicated = ClusterShardIT.resourcesOfShard(0, "r").iterator();
					Iterator<String> replicated = ClusterShardIT.resourcesOfShard(1, "r").iterator();
					redlock.acquire(replicated.next(), LONG_LIVED).release();
					cluster.server(2).freeze();
					assertThatExceptionOfType(LockNotAcquiredException.class)
						.isThrownBy(() -> redlock.tryAcquire(List.of(replicated.next()), LockOptions.defaults()))
						.withMessageContaining("only 0 of 1 replica(s)")
						.withMessageContaining("wait-for-replicas");
					assertThat(redlock.tryAcquire(List.of(unreplicated.next()), LockOptions.defaults())
						.orElseThrow()
						.release()).isTrue();
					assertThat(redlock.status().nodes().get(0).warnings())
						.anyMatch((warning) -> warning.contains("only 0 of 1"));
					assertThat(context.getBean(SimpleMeterRegistry.class)
						.get("redlock.node.errors")
						.tag("reason", "unreplicated")
						.counter()
						.count()).isPositive();
				});
		}
	}

}
