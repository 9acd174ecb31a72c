/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.actuate.RedlockHealth;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockMetricsAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisCluster;
import io.github.redlock.support.RedisReplica;
import io.github.redlock.support.RedisSentinel;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.ShortShutdown;
import io.github.redlock.support.TcpProxy;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** Tests for the pause of a server that may have lost locks in a restart. */
@Timeout(60)
class RestartIT {

	private static final String CAUSE = "restarted without an AOF";

	private static final String MARKER = "redlock:fence:{0}:data-marker";

	private static final LockOptions NO_WAIT = LockOptions.builder().waitTime(Duration.ZERO).build();

	private static final LockOptions WAITING = LockOptions.builder().waitTime(Duration.ofSeconds(20)).build();

	private static final LockOptions LONG_LEASE = NO_WAIT.toBuilder()
		.ttl(Duration.ofMinutes(2))
		.autoExtend(false)
		.build();

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, RedlockMetricsAutoConfiguration.class))
		.with(ShortShutdown::apply);

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce", "shared jedis", "shared lettuce" })
	void restartedServerGrantsNoKindOfLock(String connection) {
		// Lettuce needs more than the documented permissions to route commands.
		RedisServer server = this.opened.add(new RedisServer());
		run(connectedTo(server, connection), (redlock) -> {
			redlock.acquire("a").close();
			restart(server);
			awaitPause(redlock, "a");
			for (LockOptions options : List.of(NO_WAIT, NO_WAIT.toBuilder().mode(LockMode.READ).build(),
					NO_WAIT.toBuilder().permits(2).build())) {
				assertNoQuorum(redlock, "b", options).withMessageContainingAll(CAUSE, "appendonly yes")
					.withMessageMatching(".*for another \\d+s.*");
			}
			Jedis jedis = this.opened.add(server.connect());
			await().until(() -> !jedis.exists("redlock:a"));
			assertThat(jedis.exists("redlock:b")).isFalse();
		});
	}

	@Test
	void requestInFlightIsNotGrantedByRestartedServer() {
		RedisServer server = this.opened.add(new RedisServer());
		RedisServer restarted = this.opened.add(new RedisServer());
		TcpProxy address = this.opened.add(new TcpProxy(server.port()));
		run(listing(address.port()), (redlock) -> {
			redlock.acquire("a").close();
			address.swallowReplies();
			CompletableFuture<LockHandle> request = redlock.acquireAsync("a", NO_WAIT);
			Jedis jedis = this.opened.add(server.connect());
			await().pollInterval(Duration.ofMillis(5)).until(() -> jedis.exists("redlock:a"));
			address.setTarget(restarted.port());
			address.cut();
			assertThat(catchThrowable(request::join)).cause().hasMessageContaining(CAUSE);
			assertThat(this.opened.add(restarted.connect()).exists("redlock:a")).isFalse();
		});
	}

	@Test
	void healthAndMetricsReportPauseOfAvailableNode() {
		RedisServer server = this.opened.add(new RedisServer());
		MeterRegistry meters = new SimpleMeterRegistry();
		run(listing(server.port()).withBean(MeterRegistry.class, () -> meters), (redlock) -> {
			assertThat(RedlockHealth.of(redlock).details()).containsEntry("state", RedlockHealth.State.HEALTHY);
			restart(server);
			awaitPause(redlock, "a");
			double errors = countErrors(meters);
			assertNoQuorum(redlock, "a", NO_WAIT);
			RedlockHealth health = RedlockHealth.of(redlock);
			assertThat(health.up()).isTrue();
			assertThat(health.details()).containsEntry("state", RedlockHealth.State.DEGRADED);
			assertThat(health.details().get("nodes").toString()).contains("available=true", "failure=RESTARTED", CAUSE,
					"for another");
			assertThat(meters.get("redlock.nodes.quarantined").gauge().value()).isOne();
			assertThat(countErrors(meters)).isEqualTo(errors);
		});
	}

	@Test
	void pauseCountsAsOutageForWaiters() {
		RedisServer server = this.opened.add(new RedisServer());
		run(listing(server.port()), (redlock) -> {
			restart(server);
			awaitPause(redlock, "a");
			assertNoQuorum(redlock, "a", WAITING.toBuilder().failFastAfter(Duration.ofMillis(300)).build())
				.withMessageContainingAll("fail-fast-after", CAUSE);
			CompletableFuture<LockHandle> first = redlock.acquireAsync("a", WAITING);
			await().until(() -> redlock.status().waiting().size() == 1);
			assertNoQuorum(redlock, "a", LockOptions.builder().waitTime(Duration.ofMillis(50)).build())
				.withMessageContaining(CAUSE);
			first.cancel(false);
		});
	}

	/** The lease is never renewed, so only the restarts can cause the repairs. */
	@ParameterizedTest
	@EnumSource
	void leaseIsRepairedButNotExtendedInRollingRestart(ClientType driver) {
		RedisServers servers = this.opened.add(new RedisServers(3));
		run(this.runner.withPropertyValues(servers.properties()).withPropertyValues("redlock.client-type=" + driver),
				(redlock) -> {
					LockHandle lock = redlock.acquire("a", LONG_LEASE);
					long end = System.nanoTime() + LONG_LEASE.ttl().orElseThrow().toNanos();
					for (RedisServer server : servers.servers()) {
						await().until(() -> servers.holding("redlock:a") == 3);
						restart(server);
						// A request on the closed connection saves the wait for the next
						// ping.
						RedlockHealth.of(redlock);
					}
					await().until(() -> servers.holding("redlock:a") == 3);
					long remaining = end - System.nanoTime();
					assertThat(lock.remainingValidity()).isPositive().isLessThan(Duration.ofNanos(remaining));
					assertNoQuorum(redlock, "b", NO_WAIT).withMessageContaining(CAUSE);
					assertThat(lock.release()).isTrue();
					await().until(() -> servers.holding("redlock:a") == 0);
				});
	}

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce", "shared jedis", "shared lettuce" })
	void serverThatHasLostItsAofPausesAndHolderLearnsOfLoss(String connection, @TempDir Path data) {
		RedisServer server = this.opened.add(new RedisServer(RedisServer.aofArguments(data)));
		run(connectedTo(server, connection), (redlock) -> {
			LockHandle lock = redlock.acquire("a", LONG_LEASE);
			server.kill();
			server.deleteAof();
			server.start();
			awaitPause(redlock, "b");
			assertThat(lock.lost()).succeedsWithin(Duration.ofSeconds(10)).asString().contains("keys are missing");
			Jedis jedis = this.opened.add(server.connect());
			await().until(() -> lock.value().equals(jedis.get("redlock:a")));
			assertThat(lock.release()).isFalse();
			await().until(() -> !jedis.exists("redlock:a"));
		});
	}

	@ParameterizedTest
	@EnumSource
	void instanceThatStartsAfterRestartJoinsPause(ClientType driver) {
		RedisServer server = this.opened.add(new RedisServer());
		ApplicationContextRunner instance = connectedTo(server, driver.name());
		run(instance, (running) -> {
			restart(server);
			awaitPause(running, "a");
			run(instance, (started) -> assertNoQuorum(started, "a", NO_WAIT).withMessageContaining(CAUSE));
		});
	}

	@ParameterizedTest
	@EnumSource
	void serverThatReturnsWithOutdatedAofPauses(ClientType driver, @TempDir Path data) {
		RedisServer server = this.opened.add(new RedisServer(RedisServer.aofArguments(data)));
		run(connectedTo(server, driver.name()), (redlock) -> {
			Jedis jedis = this.opened.add(server.connect());
			jedis.configSet("appendonly", "no");
			List<?> stored = jedis.zrangeWithScores(MARKER, 0, -1);
			await()
				.until(() -> redlock.acquire("a").release() && !stored.equals(jedis.zrangeWithScores(MARKER, 0, -1)));
			restart(server);
			awaitPause(redlock, "a");
		});
	}

	@Test
	void promotedCopyOfEmptiedMasterPauses() {
		RedisServer master = this.opened.add(new RedisServer());
		RedisServer emptied = this.opened.add(new RedisServer());
		this.opened.add(emptied.connect()).set("other", "data");
		RedisReplica replica = this.opened.add(new RedisReplica(emptied));
		TcpProxy address = this.opened.add(new TcpProxy(master.port()));
		run(listing(address.port()), (redlock) -> {
			replica.promote();
			address.setTarget(replica.server().port());
			master.kill();
			awaitPause(redlock, "a");
		});
	}

	@Tag("long")
	@ParameterizedTest
	@EnumSource
	void shardPausesIfPromotedReplicaLacksDataOfItsMaster(ClientType driver) {
		RedisCluster cluster = this.opened.add(new RedisCluster());
		run(this.runner.withPropertyValues("redlock.client-type=" + driver,
				"redlock.nodes[0].cluster.nodes=127.0.0.1:" + cluster.server(0).port()), (redlock) -> {
					assertLocksWithoutPause(redlock, "{a}");
					cluster.server(1).freeze();
					Jedis replica = this.opened.add(cluster.server(2).connect());
					replica.configSet("replica-read-only", "no");
					replica.flushAll();
					cluster.takeOver();
					cluster.server(1).kill();
					awaitPause(redlock, "{a}");
					assertLocksWithoutPause(redlock, "{b}");
				});
	}

	@Test
	@Tag("long")
	void onlyLockWithLongTtlWaitsBeyondDefaultTtl() {
		RedisServer server = this.opened.add(new RedisServer());
		run(listing(server.port()).withPropertyValues("redlock.ttl=2s"), (redlock) -> {
			restart(server);
			assertLocksWithoutPause(redlock, "a");
			assertNoQuorum(redlock, "b", LONG_LEASE).withMessageContainingAll(CAUSE, "with a TTL of");
		});
	}

	@Test
	@Tag("long")
	void cronJobDoesNotWaitForLifetimeOfItsReservation() {
		RedisServer server = this.opened.add(new RedisServer());
		listing(server.port()).withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class))
			.withUserConfiguration(Job.class)
			.withPropertyValues("redlock.ttl=2s")
			.run((context) -> {
				restart(server);
				assertLocksWithoutPause(context.getBean(Redlock.class), "a");
				int runs = context.getBean(Job.class).runs();
				await().atMost(Duration.ofSeconds(20)).until(() -> context.getBean(Job.class).runs() > runs + 1);
			});
	}

	@Test
	@Tag("long")
	void quarantineAcceptsLongerTtlAndLetsRepairsThrough() {
		RedisServers servers = this.opened.add(new RedisServers(3));
		run(this.runner.withPropertyValues(servers.properties())
			.withPropertyValues("redlock.restart-quarantine=2s", "redlock.ttl=2s"), (redlock) -> {
				LockHandle lock = redlock.acquire("a", WAITING.toBuilder().ttl(Duration.ofSeconds(2)).build());
				lock.extend(Duration.ofMinutes(10));
				for (RedisServer server : servers.servers()) {
					await().until(() -> servers.holding("redlock:a") == 3);
					restart(server);
				}
				await().until(() -> servers.holding("redlock:a") == 3);
				assertNoQuorum(redlock, "b", LONG_LEASE).withMessageContaining("redlock.restart-quarantine");
				assertThat(lock.release()).isTrue();
			});
	}

	@Tag("long")
	@ParameterizedTest
	@CsvSource({ "jedis, redlock:", "lettuce, redlock:", "jedis, redlock:{b}:" })
	void shardPausesOnlyIfItHasLostItsAof(String driver, String prefix) {
		RedisCluster cluster = this.opened.add(new RedisCluster("--appendonly", "yes"));
		run(this.runner.withPropertyValues("redlock.client-type=" + driver, "redlock.key-prefix=" + prefix,
				"redlock.nodes[0].cluster.nodes=127.0.0.1:" + cluster.server(0).port()), (redlock) -> {
					LockHandle lock = redlock.acquire("{b}held", LONG_LEASE);
					restart(cluster.server(0));
					assertLocksWithoutPause(redlock, "{b}");
					assertThat(lock.isValid()).isTrue();
					cluster.server(0).kill();
					cluster.server(0).deleteAof();
					cluster.server(0).start();
					awaitPause(redlock, "{b}");
					assertThat(lock.lost()).succeedsWithin(Duration.ofSeconds(20));
				});
	}

	@Test
	@Tag("long")
	void notificationsLeaveFormerMasterThatKeepsItsConnections() {
		RedisServer master = this.opened.add(new RedisServer());
		RedisReplica replica = this.opened.add(new RedisReplica(master));
		TcpProxy address = this.opened.add(new TcpProxy(master.port()));
		RedisReplica.awaitUptime(replica.server());
		run(listing(address.port()), (redlock) -> {
			Jedis former = this.opened.add(master.connect());
			former.set("redlock:a", "other");
			CompletableFuture<LockHandle> waiter = redlock.acquireAsync("a",
					LockOptions.builder().waitTime(Duration.ofMinutes(1)).build());
			await().until(() -> !former.pubsubChannels().isEmpty());
			address.setTarget(replica.server().port());
			replica.promote();
			Jedis promoted = this.opened.add(replica.server().connect());
			await().atMost(Duration.ofSeconds(20)).until(() -> !promoted.pubsubChannels().isEmpty());
			waiter.cancel(false);
		});
	}

	@Test
	@Tag("long")
	void sharedLettuceFactoryRecoversFromSilentEndpoint() {
		RedisServer server = this.opened.add(new RedisServer());
		TcpProxy address = this.opened.add(new TcpProxy(server.port()));
		run(sharing(new LettuceConnectionFactory("127.0.0.1", address.port())), (redlock) -> {
			address.blackHole(true);
			address.cut();
			assertNoQuorum(redlock, "a", NO_WAIT);
			address.blackHole(false);
			assertLocksWithoutPause(redlock, "b");
		});
	}

	@Test
	void renewalThatFindsLossDuringPauseLeavesSurvivingKeyUntilRelease() {
		RedisServers servers = this.opened.add(new RedisServers(3));
		run(this.runner.withPropertyValues(servers.properties()), (redlock) -> {
			LockHandle lock = redlock.acquire("a", LONG_LEASE);
			await().until(() -> servers.holding("redlock:a") == 3);
			restart(servers.server(1));
			RedlockHealth.of(redlock);
			await().atMost(Duration.ofSeconds(20)).until(() -> servers.holding("redlock:a") == 3);
			// The check after the restart is over, so only the extension can see this
			// loss.
			this.opened.add(servers.server(1).connect()).del("redlock:a");
			this.opened.add(servers.server(2).connect()).del("redlock:a");
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> lock.extend(Duration.ofMinutes(2)));
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> redlock.acquire("a", NO_WAIT));
			assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::close);
			assertLocksWithoutPause(redlock, "a");
		});
	}

	@Test
	void survivingKeyKeepsRivalOutUntilHolderThatLostItsQuorumReleases() {
		RedisServers servers = this.opened.add(new RedisServers(3));
		Jedis third = this.opened.add(servers.server(2).connect());
		run(this.runner.withPropertyValues(servers.properties()), (redlock) -> {
			LockHandle lock = redlock.acquire("a", LONG_LEASE);
			await().until(() -> servers.holding("redlock:a") == 3);
			third.del("redlock:a");
			restart(servers.server(1));
			RedlockHealth.of(redlock);
			assertThat(lock.lost()).succeedsWithin(Duration.ofSeconds(20));
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> redlock.acquire("a", NO_WAIT));
			assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::close);
			assertLocksWithoutPause(redlock, "a");
		});
	}

	@Test
	void serverThatRestartsAsReplicaPausesAfterItsPromotion() {
		RedisServer server = this.opened.add(new RedisServer());
		RedisServer absent = this.opened.add(new RedisServer());
		absent.kill();
		RedisServer restarted = this.opened
			.add(new RedisServer("--replicaof", "127.0.0.1", String.valueOf(absent.port())));
		TcpProxy address = this.opened.add(new TcpProxy(server.port()));
		run(listing(address.port()), (redlock) -> {
			redlock.acquire("a").close();
			address.setTarget(restarted.port());
			address.cut();
			Jedis jedis = this.opened.add(restarted.connect());
			await().atMost(Duration.ofSeconds(20)).until(() -> jedis.clientList().lines().count() > 1);
			jedis.replicaofNoOne();
			awaitPause(redlock, "a");
		});
	}

	@Test
	void shortQuarantineDoesNotShortenPause() {
		RedisServer server = this.opened.add(new RedisServer());
		run(listing(server.port()).withPropertyValues("redlock.restart-quarantine=2s"),
				(redlock) -> assertNoQuorum(redlock, "a", NO_WAIT.toBuilder().ttl(Duration.ofSeconds(2)).build())
					.withMessageMatching("(?s).*for another [123]\\ds.*"));
	}

	@Test
	void otherNodesGrantLocksDuringPauseOfMinority() {
		RedisServers servers = this.opened.add(new RedisServers(3));
		run(this.runner.withPropertyValues(servers.properties()), (redlock) -> {
			await().until(() -> redlock.status().nodes().get(0).server().isPresent());
			restart(servers.server(0));
			await().until(() -> RedlockHealth.of(redlock).details().toString().contains(CAUSE));
			assertThat(redlock.acquire("a", NO_WAIT).release()).isTrue();
		});
	}

	@Test
	@Tag("long")
	void pauseEndsAfterDefaultTtl() {
		RedisServer server = this.opened.add(new RedisServer());
		Duration ttl = Duration.ofSeconds(3);
		run(listing(server.port()).withPropertyValues("redlock.ttl=" + ttl), (redlock) -> {
			long start = System.nanoTime();
			restart(server);
			assertLocksWithoutPause(redlock, "a");
			assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(ttl);
		});
	}

	@Test
	void serverWithAofDoesNotPause(@TempDir Path data) {
		RedisServer server = this.opened.add(new RedisServer(RedisServer.aofArguments(data)));
		run(listing(server.port()), (redlock) -> {
			LockHandle lock = redlock.acquire("held", LONG_LEASE);
			restart(server);
			assertLocksWithoutPause(redlock, "a");
			assertThat(lock.release()).isTrue();
			assertThat(this.opened.add(server.connect()).ttl(MARKER)).isEqualTo(-1);
		});
	}

	@Test
	void quarantineOfZeroDisablesPause() {
		RedisServer server = this.opened.add(new RedisServer());
		run(listing(server.port()).withPropertyValues("redlock.restart-quarantine=0"), (redlock) -> {
			restart(server);
			assertLocksWithoutPause(redlock, "a");
		});
	}

	@Test
	void replicaThatIsPromotedBehindEndpointDoesNotPause() {
		RedisServer master = this.opened.add(new RedisServer());
		RedisReplica replica = this.opened.add(new RedisReplica(master));
		TcpProxy address = this.opened.add(new TcpProxy(master.port()));
		// A replica that is this young would otherwise be awaited as missing for 5s.
		run(listing(address.port()).withPropertyValues("redlock.wait-for-replicas=0"), (redlock) -> {
			Jedis copy = this.opened.add(replica.server().connect());
			await().until(() -> copy.exists(MARKER));
			replica.promote();
			address.setTarget(replica.server().port());
			master.kill();
			assertLocksWithoutPause(redlock, "a");
		});
	}

	@Tag("long")
	@ParameterizedTest
	@EnumSource
	void sentinelMasterPausesAfterRestartButNotAfterFailover(ClientType driver) {
		RedisSentinel sentinel = this.opened.add(new RedisSentinel());
		run(this.runner.withPropertyValues("redlock.client-type=" + driver,
				"redlock.nodes[0].sentinel.master=" + RedisSentinel.MASTER,
				"redlock.nodes[0].sentinel.nodes=127.0.0.1:" + sentinel.port()), (redlock) -> {
					sentinel.first().kill();
					sentinel.awaitPromotion();
					assertLocksWithoutPause(redlock, "a");
					// Without its configuration, the server would return as a replica.
					sentinel.second().kill();
					this.opened.add(sentinel.second().start().connect()).replicaofNoOne();
					awaitPause(redlock, "a");
				});
	}

	@Tag("long")
	@ParameterizedTest
	@EnumSource
	void onlyRestartedShardOfClusterPauses(ClientType driver) {
		RedisCluster cluster = this.opened.add(new RedisCluster());
		run(this.runner.withPropertyValues("redlock.client-type=" + driver,
				"redlock.nodes[0].cluster.nodes=127.0.0.1:" + cluster.server(0).port()), (redlock) -> {
					// The hash tag 'b' selects the first shard, and 'a' the second.
					assertLocksWithoutPause(redlock, "{b}");
					assertLocksWithoutPause(redlock, "{a}");
					cluster.awaitReplication();
					cluster.takeOver();
					Jedis former = this.opened.add(cluster.server(1).connect());
					await().until(() -> former.info("replication").contains("master_link_status:up"));
					assertLocksWithoutPause(redlock, "{a}");
					restart(cluster.server(0));
					awaitPause(redlock, "{b}");
					assertLocksWithoutPause(redlock, "{a}");
					assertThat(redlock.status().nodes().get(0).reason()).contains(FailureReason.RESTARTED);
				});
	}

	private ApplicationContextRunner listing(int port) {
		return this.runner.withPropertyValues("redlock.nodes=127.0.0.1:" + port);
	}

	private ApplicationContextRunner connectedTo(RedisServer server, String connection) {
		var standalone = new RedisStandaloneConfiguration("127.0.0.1", server.port());
		return switch (connection) {
			case "shared jedis" -> sharing(new JedisConnectionFactory(standalone));
			case "shared lettuce" -> sharing(new LettuceConnectionFactory(standalone));
			default -> listing(server.port()).withPropertyValues("redlock.client-type=" + connection);
		};
	}

	private ApplicationContextRunner sharing(RedisConnectionFactory factory) {
		return this.runner.withBean(RedisConnectionFactory.class, () -> factory);
	}

	private static void run(ApplicationContextRunner runner, Consumer<Redlock> test) {
		runner.run((context) -> test.accept(context.getBean(Redlock.class)));
	}

	private static void restart(RedisServer server) {
		server.kill();
		server.start();
	}

	/** Wait until the client has reconnected. No attempt may succeed in the meantime. */
	private static void awaitPause(Redlock redlock, String resource) {
		await().atMost(Duration.ofSeconds(20)).pollDelay(Duration.ZERO).until(() -> {
			Throwable failure = catchThrowable(() -> redlock.acquire(resource, NO_WAIT));
			assertThat(failure).isInstanceOf(NoQuorumException.class);
			return failure.getMessage().contains(CAUSE) && redlock.status().availableNodes() == 1;
		});
	}

	private static ThrowableAssertAlternative<NoQuorumException> assertNoQuorum(Redlock redlock, String resource,
			LockOptions options) {
		return assertThatExceptionOfType(NoQuorumException.class).isThrownBy(() -> redlock.acquire(resource, options));
	}

	/** The wait time is shorter than a pause of the default TTL. */
	private static void assertLocksWithoutPause(Redlock redlock, String resource) {
		assertThat(redlock.acquire(resource, WAITING).release()).isTrue();
	}

	private static double countErrors(MeterRegistry meters) {
		return meters.find("redlock.node.errors").counters().stream().mapToDouble(Counter::count).sum();
	}

	@EnableScheduling
	static class Job {

		private final AtomicInteger runs = new AtomicInteger();

		@Scheduled(cron = "* * * * * *")
		@ScheduledLock(name = "report")
		public void run() {
			this.runs.incrementAndGet();
		}

		public int runs() {
			return this.runs.get();
		}

	}

}
