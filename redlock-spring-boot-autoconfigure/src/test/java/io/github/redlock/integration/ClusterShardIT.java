/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockInfo;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockListener;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.node.NotificationSource;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.RedisCluster;
import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.util.JedisClusterCRC16;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;

/** Tests for a Redis Cluster that is the only node. */
@Timeout(120)
class ClusterShardIT {

	private static final LockOptions RENEWED = LockOptions.builder()
		.ttl(Duration.ofSeconds(3))
		.autoExtend(true)
		.waitTime(Duration.ofSeconds(10))
		.build();

	private final RedisCluster cluster = new RedisCluster();

	private final FakeCluster.Recorder events = new FakeCluster.Recorder();

	@AfterEach
	void stop() {
		this.cluster.close();
	}

	private static int slot(String resource) {
		return JedisClusterCRC16.getSlot("redlock:" + resource);
	}

	static Stream<String> resourcesOfShard(int shard, String prefix) {
		return IntStream.iterate(0, (i) -> i + 1)
			.mapToObj((i) -> prefix + i)
			.filter((each) -> slot(each) / 8192 == shard);
	}

	private ApplicationContextRunner runner(ClientType client) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withBean(RedlockListener.class, () -> this.events)
			.withPropertyValues("redlock.client-type=" + client,
					"redlock.nodes[0].cluster.nodes=127.0.0.1:" + this.cluster.server(1).port());
	}

	@Test
	void firstAttemptFollowsRedirectAfterSlotHasMoved() {
		runner(ClientType.JEDIS).run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			String resource = resourcesOfShard(0, "r").findFirst().orElseThrow();
			redlock.acquire(resource, RENEWED).release();
			this.cluster.migrateSlot(slot(resource), () -> {
			});
			try (LockHandle lock = redlock.tryAcquire(resource).orElseThrow();
					Jedis target = this.cluster.server(1).connect()) {
				assertThat(target.get("redlock:" + resource)).isEqualTo(lock.value());
				String onFirstShard = resourcesOfShard(0, "s").findFirst().orElseThrow();
				redlock.run(onFirstShard,
						(other) -> assertThat(redlock.findLocks("", 10)).extracting(LockInfo::resource)
							.containsExactly(resource, onFirstShard));
			}
		});
	}

	@Test
	void idleClientDropsServerThatHasGivenAwayItsSlots() {
		RedisServer leaving = this.cluster.addShard();
		int slot = slot(resourcesOfShard(0, "r").findFirst().orElseThrow());
		this.cluster.migrateSlot(slot, this.cluster.server(0), leaving, () -> {
		});
		try (Jedis admin = leaving.connect(); Jedis seed = this.cluster.server(1).connect()) {
			admin.configSet("cluster-allow-replica-migration", "no");
			await().until(() -> seed.clusterNodes().contains("connected " + slot));
			runner(ClientType.JEDIS).run((context) -> {
				await().until(() -> admin.clientList().contains("cmd=eval"));
				this.cluster.migrateSlot(slot, leaving, this.cluster.server(0), () -> {
				});
				await().atMost(Duration.ofSeconds(20)).until(() -> !admin.clientList().contains("cmd=eval"));
			});
		}
	}

	@Tag("long")
	@ParameterizedTest
	@CsvSource({ "redlock:, false", "redlock:{tag}:, false", "redlock:, true" })
	void idleClientDoesNotReloadUnchangedTopology(String prefix, boolean migrating) {
		runner(ClientType.JEDIS).withPropertyValues("redlock.key-prefix=" + prefix).run((context) -> {
			context.getBean(Redlock.class).acquire("a", RENEWED).release();
			try (Jedis first = this.cluster.server(0).connect(); Jedis second = this.cluster.server(1).connect()) {
				if (migrating) {
					String target = second.clusterMyId();
					// The server saves its configuration once for each read of commands.
					Pipeline commands = first.pipelined();
					IntStream.range(0, 8192)
						.forEach((slot) -> commands.sendCommand(Protocol.Command.CLUSTER, "SETSLOT",
								Integer.toString(slot), "MIGRATING", target));
					assertThat(commands.syncAndReturnAll()).hasSize(8192).noneMatch(Exception.class::isInstance);
				}
				// Each reload of the topology opens a connection.
				AtomicReference<List<String>> last = new AtomicReference<>();
				await().during(Duration.ofSeconds(4)).atMost(Duration.ofSeconds(20)).until(() -> {
					List<String> accepted = Stream.of(first, second)
						.flatMap((server) -> server.info("stats").lines())
						.filter((line) -> line.startsWith("total_connections_received"))
						.toList();
					return accepted.equals(last.getAndSet(accepted));
				});
			}
		});
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void frozenShardDoesNotAffectOtherShard(ClientType client) {
		// One of two masters is not a majority, so it must not detect the other's
		// failure.
		try (Jedis healthy = this.cluster.server(1).connect()) {
			healthy.configSet("cluster-node-timeout", "60000");
		}
		runner(client).run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			String unlucky = resourcesOfShard(0, "unlucky").findFirst().orElseThrow();
			redlock.acquire(unlucky, RENEWED).release();
			List<LockHandle> held = resourcesOfShard(1, "held").limit(20)
				.map((each) -> redlock.acquire(each, RENEWED))
				.toList();
			Iterator<String> fresh = resourcesOfShard(1, "fresh").iterator();
			this.cluster.server(0).freeze();
			await().during(Duration.ofSeconds(6)).atMost(Duration.ofSeconds(30)).until(() -> {
				CompletableFuture<?> failing = redlock.tryAcquireAsync(List.of(unlucky), LockOptions.defaults());
				boolean acquired = redlock.tryAcquire(List.of(fresh.next()), LockOptions.defaults())
					.orElseThrow()
					.release();
				assertThatThrownBy(failing::join).cause().extracting("reason").isEqualTo(Reason.NO_QUORUM);
				return acquired;
			});
			assertThat(held).allMatch(LockHandle::release);
			assertThat(this.events.events("nodeDown")).isEmpty();
			assertThat(redlock.status().nodes().get(0).warnings()).anyMatch((warning) -> warning
				.startsWith("shard 127.0.0.1:" + this.cluster.server(0).port() + " is unavailable"));
			this.cluster.server(0).thaw();
			assertThat(redlock.acquire(unlucky, RENEWED).release()).isTrue();
			assertThat(redlock.status().nodes().get(0).warnings()).noneMatch((warning) -> warning.startsWith("shard"));
		});
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void findsPromotedReplicaAlthoughTheOnlySeedIsDown(ClientType client) {
		runner(client).run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			Iterator<String> resources = resourcesOfShard(1, "r").iterator();
			redlock.acquire(resources.next(), RENEWED).release();
			this.cluster.awaitReplication();
			this.cluster.server(1).kill();
			this.cluster.takeOver();
			assertThat(redlock.acquire(resources.next(), RENEWED).release()).isTrue();
		});
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void nodeIsUnavailableOnlyWhileAllShardsAre(ClientType client) {
		runner(client).run((context) -> {
			DefaultRedlock redlock = context.getBean(DefaultRedlock.class);
			redlock.acquire("a", RENEWED).release();
			IntStream.range(0, 3).forEach((i) -> this.cluster.server(i).freeze());
			await().until(() -> redlock.probe().join().availableNodes() == 0);
			IntStream.range(0, 3).forEach((i) -> this.cluster.server(i).thaw());
			await().atMost(Duration.ofSeconds(30)).until(() -> redlock.status().availableNodes() == 1);
		});
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void idleClientBacksOffWhileShardIsDead(ClientType client) {
		try (Jedis healthy = this.cluster.server(1).connect()) {
			healthy.configSet("cluster-node-timeout", "60000");
			runner(client).run((context) -> {
				context.getBean(Redlock.class).acquire("a", RENEWED).release();
				healthy.configResetStat();
				long start = System.nanoTime();
				this.cluster.server(0).kill();
				await().atMost(Duration.ofSeconds(30))
					.until(() -> healthy.info("stats").matches("(?s).*total_connections_received:([7-9]|\\d\\d).*"));
				assertThat(Duration.ofNanos(System.nanoTime() - start)).as("time for seven connections")
					.isGreaterThan(Duration.ofSeconds(4));
			});
		}
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void inspectsAndSubscribesAfterTheOnlySeedHasLeft(ClientType client) {
		runner(client).withPropertyValues("redlock.nodes[0].cluster.nodes=127.0.0.1:" + this.cluster.server(0).port())
			.run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				redlock.acquire("warm", RENEWED).release();
				this.cluster.removeFirstShard();
				String resource = resourcesOfShard(0, "item").findFirst().orElseThrow();
				LockHandle lock = redlock.acquire(resource, RENEWED);
				assertThat(redlock.inspect(resource)).isPresent();
				assertThat(redlock.findLocks("item", 10)).hasSize(1);

				NotificationSource.Listener listener = mock();
				((NotificationSource) TestConnections.nodes(context).nodes().get(0)).subscribe("client", listener);
				await().untilAsserted(() -> then(listener).should().onSubscribed());
				lock.release();
			});
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void callWaitsForShortMoveOfItsSlotAndReportsLongMoveAsOutage(ClientType client) {
		runner(client).run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			String resource = resourcesOfShard(0, "r").findFirst().orElseThrow();
			redlock.acquire(resource, RENEWED).release();
			List<CompletableFuture<Optional<LockHandle>>> calls = new ArrayList<>();
			Iterator<Runnable> steps = List.<Runnable>of(() -> assertThatExceptionOfType(NoQuorumException.class)
				.isThrownBy(() -> redlock.tryAcquire(resource))
				.withMessageContaining("is being moved"), () -> {
					try (Jedis source = this.cluster.server(0).connect()) {
						source.configResetStat();
						calls.add(redlock.tryAcquireAsync(List.of("{redlock:" + resource + "}other"),
								LockOptions.defaults()));
						await().pollInterval(Duration.ofMillis(10))
							.until(() -> source.info("errorstats").matches("(?s).*(ASK|TRYAGAIN):count=\\d\\d.*"));
					}
				}).iterator();
			this.cluster.migrateSlot(slot(resource), () -> steps.next().run());
			assertThat(calls.get(0).join().orElseThrow().release()).isTrue();
		});
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void reshardingUnderLoadLosesNoLock(ClientType client) {
		runner(client).run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			List<String> resources = resourcesOfShard(0, "held").limit(100).toList();
			List<LockHandle> held = resources.stream().map((each) -> redlock.acquire(each, RENEWED)).toList();
			CompletableFuture<Void> migration = CompletableFuture.runAsync(() -> resources.stream()
				.map(ClusterShardIT::slot)
				.distinct()
				.forEach((slot) -> this.cluster.migrateSlot(slot, () -> {
				})));
			// The hash tag puts each new lock into a slot that is being moved.
			for (int i = 0; !migration.isDone(); i++) {
				String neighbor = "{redlock:" + resources.get(i % resources.size()) + "}" + i;
				redlock.run(neighbor, RENEWED, LockHandle::ensureValid);
			}
			migration.join();
			await().during(Duration.ofSeconds(4)).until(() -> held.stream().allMatch(LockHandle::isValid));
			assertThat(held).allMatch(LockHandle::release);
			assertThat(this.events.events("lost")).isEmpty();
		});
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void refusedConnectionNamesTheShard(ClientType client) {
		runner(client).run((context) -> {
			Redlock redlock = context.getBean(Redlock.class);
			String resource = resourcesOfShard(0, "r").findFirst().orElseThrow();
			redlock.acquire(resource, RENEWED).release();
			this.cluster.server(0).kill();
			assertThatExceptionOfType(NoQuorumException.class).isThrownBy(() -> redlock.tryAcquire(resource))
				.withMessageContaining(this.cluster.server(0).port() + ": cannot connect");
		});
	}

}
