/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisCluster;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.TcpProxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.util.JedisClusterCRC16;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests that locks stay in their Redis Cluster while its servers and addresses change.
 */
@Tag("long")
@Timeout(120)
@ParameterizedClass
@EnumSource(ClientType.class)
class ClusterIdentityIT {

	/** A resource of the second shard. */
	private static final String RESOURCE = "{a}";

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisCluster cluster = this.opened.add(new RedisCluster());

	private final TcpProxy seed = this.opened.add(new TcpProxy(this.cluster.server(1).port()));

	private final ClientType client;

	ClusterIdentityIT(ClientType client) {
		this.client = client;
	}

	@Test
	void ignoresOtherClusterAtAddressOfSeedAndShard() {
		RedisCluster other = this.opened.add(new RedisCluster());
		for (RedisCluster each : List.of(this.cluster, other)) {
			this.opened.add(each.server(1).connect())
				.configSet("cluster-announce-port", String.valueOf(this.seed.port()));
			Jedis peer = this.opened.add(each.server(0).connect());
			await().until(() -> peer.clusterNodes().contains(":" + this.seed.port() + "@"));
		}
		assertThat(warningsDuring((redlock) -> {
			this.seed.setTarget(other.server(1).port());
			this.cluster.server(1).kill();
			assertThatExceptionOfType(NoQuorumException.class).isThrownBy(() -> redlock.acquire(RESOURCE));
			this.cluster.takeOver();
			assertLocksOn(this.cluster.server(2), redlock);
		})).anyMatch((warning) -> warning.contains("unavailable"))
			.noneMatch((warning) -> warning.contains("different cluster"));
	}

	@Test
	void followsSlotToAddedShard() {
		assertThat(warningsDuring((redlock) -> {
			RedisServer added = this.cluster.addShard();
			this.cluster.migrateSlot(JedisClusterCRC16.getSlot(RESOURCE), this.cluster.server(1), added, () -> {
			});
			assertLocksOn(added, redlock);
		})).noneMatch((warning) -> warning.matches(".*(different|another) cluster.*"));
	}

	@Test
	void followsSeedToRebuiltClusterAfterPause() {
		RedisCluster rebuilt = this.opened.add(new RedisCluster());
		assertThat(warningsDuring((redlock) -> {
			IntStream.range(0, 3).mapToObj(this.cluster::server).forEach(RedisServer::kill);
			this.seed.setTarget(rebuilt.server(0).port());
			await().atMost(Duration.ofSeconds(30))
				.untilAsserted(() -> assertThatExceptionOfType(NoQuorumException.class)
					.isThrownBy(() -> redlock.acquire(RESOURCE))
					.withMessageContaining("whose data it lacks"));
			assertLocksOn(rebuilt.server(1), redlock);
		})).filteredOn((warning) -> warning.contains("different cluster")).hasSize(1);
	}

	private List<String> warningsDuring(Consumer<Redlock> change) {
		// The TTL shortens the pause of a rebuilt cluster.
		return LogCapture.during(() -> new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.client-type=" + this.client, "redlock.wait-for-replicas=0", "redlock.ttl=5s",
					"redlock.nodes[0].cluster.nodes=127.0.0.1:" + this.seed.port())
			.run((context) -> {
				assertLocksOn(this.cluster.server(1), context.getBean(Redlock.class));
				change.accept(context.getBean(Redlock.class));
			}));
	}

	private static void assertLocksOn(RedisServer master, Redlock redlock) {
		try (LockHandle lock = redlock.acquire(RESOURCE,
				LockOptions.builder().waitTime(Duration.ofSeconds(30)).build()); Jedis jedis = master.connect()) {
			assertThat(jedis.get("redlock:" + RESOURCE)).isEqualTo(lock.value());
		}
	}

}
