/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.RequestKind;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.quorum.CommandTimeout;
import io.github.redlock.internal.redis.PipelinedNodeIT.Driver;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisReplica;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.SentinelProcess;
import io.github.redlock.support.TcpProxy;
import io.github.redlock.support.Votes;
import io.lettuce.core.ReadFrom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettucePoolingClientConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests for a master with replicas behind one endpoint, as on managed services. */
@Timeout(120)
class ReplicatedNodeIT {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServer master = this.opened.add(new RedisServer());

	private final TcpProxy endpoint = this.opened.add(new TcpProxy(this.master.port()));

	private RedisConnectionFactory factory;

	private LockNode connect(Driver driver, Integer waitForReplicas) {
		return connect(driver.connect(new RedisStandaloneConfiguration("127.0.0.1", this.endpoint.port())),
				waitForReplicas);
	}

	private LockNode connect(RedisConnectionFactory factory, Integer waitForReplicas) {
		this.factory = factory;
		this.opened.add(((DisposableBean) this.factory)::destroy);
		// Many of these tests wait for the replica timeout, so it is half of the default.
		RedisLockNodes nodes = this.opened.add(new RedisLockNodes("redlock:", TestConnections.DEFAULT_POLICY,
				Duration.ofSeconds(1), CommandTimeout.of(null, 1).readTimeout(), Duration.ofMillis(500)));
		nodes.add("node", new SharedFactory(this.factory), waitForReplicas);
		return nodes.nodes().get(0);
	}

	private RedisReplica replica() {
		return this.opened.add(new RedisReplica(this.master));
	}

	private static Vote ask(LockNode node, LockCommand command, String resource, Duration ttl) {
		return Votes.ask(node, command, new LockRequest(List.of(resource), "value", ttl, LockRequest.NO_TOKEN)).join();
	}

	private static Vote ask(LockNode node, LockCommand command, String resource) {
		return ask(node, command, resource, Duration.ofMinutes(5));
	}

	private static void assertUnreplicated(Vote vote) {
		assertThat(vote).isInstanceOfSatisfying(Vote.Failed.class,
				(failed) -> assertThat(failed.reason()).isEqualTo(FailureReason.UNREPLICATED));
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void plannedFailoverLosesNoGrantedLock(Driver driver) {
		RedisReplica replica = replica();
		RedisReplica.awaitUptime(replica.server());
		LockNode node = connect(driver, null);
		assertThat(ask(node, LockCommand.ACQUIRE, "before")).isEqualTo(Vote.Granted.INSTANCE);
		replica.promote();
		assertUnreplicated(ask(node, LockCommand.ACQUIRE, "during"));
		assertThat(node.warnings()).anyMatch((warning) -> warning.startsWith("only 0 of 1 replica(s)"));
		assertThat(ask(node, LockCommand.RELEASE, "during")).isEqualTo(Vote.Granted.INSTANCE);
		this.endpoint.setTarget(replica.server().port());
		this.endpoint.cut();
		await().until(() -> ask(node, LockCommand.EXTEND, "before").equals(Vote.Granted.INSTANCE));
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void reconnectsToFindThePromotedReplica(Driver driver) {
		RedisReplica replica = replica();
		RedisReplica.awaitUptime(replica.server());
		LockNode node = connect(driver, null);
		ask(node, LockCommand.ACQUIRE, "before");
		replica.promote();
		this.endpoint.setTarget(replica.server().port());
		assertThat(ask(node, LockCommand.ACQUIRE, "a")).isEqualTo(Vote.Granted.INSTANCE);
		assertThat(this.opened.add(replica.server().connect()).exists("redlock:a")).isTrue();
	}

	@Test
	void countsTheReplicasOfTheMasterIfTheApplicationReadsFromReplicas() {
		RedisReplica replica = replica();
		var servers = new RedisStandaloneConfiguration("127.0.0.1", this.master.port());
		LettuceConnectionFactory routing = new LettuceConnectionFactory(servers,
				LettucePoolingClientConfiguration.builder().readFrom(ReadFrom.REPLICA).build());
		routing.afterPropertiesSet();
		LockNode node = connect(routing, null);
		assertThat(ask(node, LockCommand.ACQUIRE, "a")).isEqualTo(Vote.Granted.INSTANCE);
		replica.stall();
		assertUnreplicated(ask(node, LockCommand.ACQUIRE, "b"));
	}

	@Test
	void waitsForBothOfTwoReplicas() {
		replica();
		RedisReplica second = replica();
		LockNode node = connect(Driver.LETTUCE, null);
		assertThat(ask(node, LockCommand.ACQUIRE, "a")).isEqualTo(Vote.Granted.INSTANCE);
		second.stall();
		assertUnreplicated(ask(node, LockCommand.ACQUIRE, "b"));
	}

	@ParameterizedTest
	@EnumSource
	void everyGrantNeedsTheReplicaButNoReleaseDoes(RequestKind kind) {
		// The replica never exists, so do not wait for the default timeout.
		RedisLockNodes nodes = this.opened.add(new RedisLockNodes("redlock:", TestConnections.DEFAULT_POLICY,
				Duration.ofSeconds(1), CommandTimeout.of(null, 1).readTimeout(), Duration.ofMillis(1)));
		nodes.add(new NodeSettings("node", "node", Topology.DIRECT, 1), TestConnections.to(this.master.port()));
		LockNode node = nodes.nodes().get(0);
		LockRequest request = kind.request(1, Duration.ofMinutes(1));
		for (LockCommand command : List.of(LockCommand.ACQUIRE, LockCommand.EXTEND, LockCommand.REPAIR)) {
			assertUnreplicated(Votes.ask(node, command, request).join());
		}
		assertThat(Votes.ask(node, LockCommand.RELEASE, request).join()).isEqualTo(Vote.Granted.INSTANCE);
	}

	@Test
	@Tag("long")
	void sendsNoWaitUntilReplicaComesOnline() {
		LockNode node = connect(Driver.JEDIS_SOCKET, null);
		assertThat(ask(node, LockCommand.ACQUIRE, "a")).isEqualTo(Vote.Granted.INSTANCE);
		try (Jedis jedis = this.master.connect()) {
			assertThat(jedis.info("commandstats")).doesNotContain("cmdstat_wait");
		}
		replica().stall();
		assertUnreplicated(await().until(() -> ask(node, LockCommand.EXTEND, "a"), Vote.Failed.class::isInstance));
	}

	@Test
	@Tag("long")
	void idleClientCountsReplicaBeforeItIsPromoted() {
		LockNode node = connect(Driver.JEDIS_SOCKET, null);
		assertThat(ask(node, LockCommand.ACQUIRE, "a")).isEqualTo(Vote.Granted.INSTANCE);
		RedisReplica replica = replica();
		try (Jedis jedis = this.master.connect()) {
			jedis.configResetStat();
			await("three scripts from the idle client")
				.until(() -> jedis.info("commandstats").matches("(?s).*cmdstat_eval:calls=([3-9]|\\d\\d).*"));
		}
		replica.promote();
		assertUnreplicated(ask(node, LockCommand.ACQUIRE, "b"));
	}

	@Test
	void doesNotWaitForClientThatOnlyReadsTheReplicationStream() {
		replica();
		try (Jedis administrator = this.master.connect(); Jedis reader = this.master.connect()) {
			reader.getConnection().sendCommand(() -> "PSYNC".getBytes(StandardCharsets.US_ASCII), "?", "-1");
			reader.getConnection().getMany(0);
			await().until(() -> administrator.info("replication").contains("state=online,offset=0,"));
			assertThat(ask(connect(Driver.JEDIS_SOCKET, null), LockCommand.ACQUIRE, "a"))
				.isEqualTo(Vote.Granted.INSTANCE);
		}
	}

	@Test
	@Tag("long")
	void protectsNewDeploymentThatIsIdleAfterItsFirstLock() {
		TcpProxy link = this.opened.add(new TcpProxy(this.master.port()));
		try (Jedis jedis = this.master.connect()) {
			jedis.configSet("repl-diskless-sync-delay", "0");
			this.opened.add(new RedisServer("--replicaof", "127.0.0.1", String.valueOf(link.port())));
			await().until(() -> jedis.info("replication").contains("state=online,offset=0,"));
			LockNode node = connect(Driver.JEDIS_SOCKET, null);
			assertThat(ask(node, LockCommand.ACQUIRE, "first")).isEqualTo(Vote.Granted.INSTANCE);
			await().until(() -> !jedis.info("replication").contains(",offset=0,"));
			jedis.configResetStat();
			await("a script from the idle client").until(() -> jedis.info("commandstats").contains("cmdstat_eval:"));
			link.blackHole(true);
			assertUnreplicated(ask(node, LockCommand.ACQUIRE, "second"));
		}
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void replicaThatIsSlowerThanTheCommandTimeoutFailsNoCall(Driver driver) {
		replica().delay(Duration.ofMillis(350));
		RedisConnectionFactory shared = driver
			.connect(new RedisStandaloneConfiguration("127.0.0.1", this.master.port()));
		this.opened.add(((DisposableBean) shared)::destroy);
		Redlock redlock = this.opened.add(Redlock.builder()
			.node("node", shared)
			.commandTimeout(Duration.ofMillis(300))
			.replicaTimeout(Duration.ofSeconds(3))
			.build());
		List<CompletableFuture<Optional<LockHandle>>> calls = IntStream.range(0, 200)
			.mapToObj((i) -> redlock.tryAcquireAsync(List.of("r" + i), LockOptions.defaults()))
			.toList();
		assertThat(calls).allMatch((call) -> call.join().orElseThrow().release());
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void repeatsReleaseThatThePromotedReplicaHasMissed(Driver driver) {
		RedisReplica replica = replica();
		RedisConnectionFactory shared = driver
			.connect(new RedisStandaloneConfiguration("127.0.0.1", this.endpoint.port()));
		this.opened.add(((DisposableBean) shared)::destroy);
		Redlock redlock = this.opened.add(Redlock.builder().node("node", shared).build());
		LockHandle lock = redlock.acquire("a", Duration.ofMinutes(5));
		replica.promote();
		assertThat(lock.release()).isTrue();
		try (Jedis promoted = replica.server().connect()) {
			assertThat(promoted.exists("redlock:a")).isTrue();
			this.endpoint.setTarget(replica.server().port());
			await().until(() -> !promoted.exists("redlock:a"));
		}
	}

	private Redlock client(Driver driver) {
		RedisConnectionFactory shared = driver
			.connect(new RedisStandaloneConfiguration("127.0.0.1", this.endpoint.port()));
		this.opened.add(((DisposableBean) shared)::destroy);
		return this.opened.add(Redlock.builder().node("node", shared).build());
	}

	@ParameterizedTest
	@EnumSource
	void releaseReportsLossAfterRestartFromSnapshot(Driver driver) {
		replica();
		Redlock redlock = client(driver);
		this.opened.add(this.master.connect()).save();
		LockHandle lock = redlock.acquire("a");
		this.endpoint.restart(this.master);
		assertThat(lock.release()).isFalse();
	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void releaseWhoseReplyIsLostInFailoverSucceeds(Driver driver) {
		RedisReplica replica = replica();
		RedisReplica.awaitUptime(replica.server());
		Redlock redlock = client(driver);
		redlock.acquire("first").release();
		LockHandle lock = redlock.acquire("a");
		Jedis promoted = this.opened.add(replica.server().connect());
		this.endpoint.swallowReplies();
		CompletableFuture<Boolean> released = lock.releaseAsync();
		await().until(() -> !promoted.exists("redlock:a"));
		replica.promote();
		this.endpoint.setTarget(replica.server().port());
		this.endpoint.cut();
		assertThat(released.join()).isTrue();
	}

	@Test
	void formerMasterGrantsNoLockAfterRestart() {
		RedisReplica replica = replica();
		LockNode node = connect(Driver.JEDIS_SOCKET, null);
		assertThat(ask(node, LockCommand.ACQUIRE, "before")).isEqualTo(Vote.Granted.INSTANCE);
		this.master.kill();
		replica.promote();
		this.master.start();
		assertThat(ask(node, LockCommand.ACQUIRE, "a")).isInstanceOf(Vote.Failed.class);
		// The pause after the restart does not cover a repair, which needs the replica.
		assertUnreplicated(ask(node, LockCommand.REPAIR, "a"));
	}

	@Test
	void joiningReplicaDoesNotEndTheConnection() {
		LockNode node = connect(Driver.JEDIS_SOCKET, null);
		ask(node, LockCommand.ACQUIRE, "a");
		this.endpoint.setTarget(1);
		replica();
		Jedis administrator = this.opened.add(this.master.connect());
		administrator.configResetStat();
		await().until(() -> {
			assertThat(ask(node, LockCommand.EXTEND, "a")).isEqualTo(Vote.Granted.INSTANCE);
			return administrator.info("commandstats").contains("cmdstat_wait");
		});
	}

	@ParameterizedTest
	@CsvSource({ "JEDIS_SOCKET, true, true", "LETTUCE, true, true", "JEDIS_SOCKET, false, true",
			"JEDIS_SOCKET, true, false" })
	void detectsSentinelBehindEndpointIfPermitted(Driver driver, boolean monitored, boolean permitted) {
		replica();
		if (monitored) {
			this.opened.add(new SentinelProcess(this.master.port()));
			Jedis administrator = this.opened.add(this.master.connect());
			await().until(() -> administrator.pubsubChannels().contains("__sentinel__:hello"));
		}
		if (!permitted) {
			this.master.permit("-pubsub");
		}
		List<String> log = LogCapture.during(Level.INFO,
				() -> assertThat(ask(connect(driver, null), LockCommand.ACQUIRE, "a"))
					.isEqualTo(Vote.Granted.INSTANCE));
		assertThat(log.toString().contains("monitored by Sentinel")).isEqualTo(monitored && permitted);
		this.opened.add(this.master.connect()).aclLogReset();
	}

	@Test
	void doesNotUsePooledSocketThatLeadsToFormerMaster() {
		RedisServer next = this.opened.add(new RedisServer());
		RedisConnectionFactory pooled = Driver.JEDIS
			.connect(new RedisStandaloneConfiguration("127.0.0.1", this.endpoint.port()));
		try (RedisConnection application = pooled.getConnection()) {
			application.ping();
		}
		this.endpoint.setTarget(next.port());
		assertThat(ask(connect(pooled, null), LockCommand.ACQUIRE, "a")).isEqualTo(Vote.Granted.INSTANCE);
		assertThat(this.opened.add(next.connect()).exists("redlock:a")).isTrue();
	}

	@Test
	void fixedNumberOverridesTheReplicasThatAreOnline() {
		assertUnreplicated(ask(connect(Driver.JEDIS, 1), LockCommand.ACQUIRE, "a"));
		replica().stall();
		assertThat(ask(connect(Driver.JEDIS, 0), LockCommand.ACQUIRE, "a")).isEqualTo(Vote.Granted.INSTANCE);
	}

	@Test
	void locksWithWarningIfWaitIsDenied() {
		replica();
		this.master.permit("-wait");
		LockNode node = connect(Driver.JEDIS, null);
		assertThat(ask(node, LockCommand.ACQUIRE, "a")).isEqualTo(Vote.Granted.INSTANCE);
		assertThat(node.warnings()).anyMatch((warning) -> warning.contains("WAIT is denied"));
	}

	@Test
	void waitDoesNotBlockTheSharedConnectionOfTheApplication() {
		this.master.permit("+client");
		LockNode node = connect(Driver.LETTUCE, 1);
		try (RedisConnection shared = this.factory.getConnection(); Jedis jedis = this.master.connect()) {
			shared.serverCommands().setClientName("application".getBytes(StandardCharsets.UTF_8));
			assertUnreplicated(ask(node, LockCommand.ACQUIRE, "a"));
			assertThat(jedis.clientList().lines()).filteredOn((client) -> client.contains("name=application"))
				.singleElement()
				.asString()
				.contains("cmd=client");
		}
	}

}
