/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.redlock.LockAttempt;
import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.NodeResult;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.TcpProxy;
import io.github.redlock.support.TestClients;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;
import redis.clients.jedis.resps.AccessControlLogEntry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests how the client handles real servers that respond with errors or close their
 * connections.
 */
class NodeErrorIT extends AbstractQuorumIT {

	private static final Duration TTL = Duration.ofSeconds(30);

	private final List<TcpProxy> proxies = new ArrayList<>();

	private final Recorder recorder = new Recorder();

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	private final Logger logger = (Logger) LoggerFactory.getLogger("io.github.redlock");

	@BeforeEach
	void listen() {
		this.log.start();
		this.logger.setLevel(Level.INFO);
		this.logger.addAppender(this.log);
	}

	@AfterEach
	void closeProxies() {
		this.logger.detachAppender(this.log);
		this.proxies.forEach(TcpProxy::close);
	}

	private List<String> logged(Level level) {
		BackgroundLogger.flush(Duration.ofMinutes(1));
		return List.copyOf(this.log.list)
			.stream()
			.filter((event) -> event.getLevel() == level)
			.map(ILoggingEvent::getFormattedMessage)
			.filter((message) -> message.contains("Redis node "))
			.toList();
	}

	private void on(int server, java.util.function.Consumer<Jedis> action) {
		try (Jedis jedis = this.servers.server(server).connect()) {
			action.accept(jedis);
		}
	}

	private DefaultRedlock listening() {
		return client((builder) -> builder.listener(this.recorder));
	}

	/** Create a client that connects through proxies. */
	private DefaultRedlock throughProxies(int size) {
		return throughProxies(size, TestConnections.nodes("redlock:"));
	}

	private DefaultRedlock throughProxies(int size, RedisLockNodes nodes) {
		for (int i = 0; i < size; i++) {
			TcpProxy proxy = new TcpProxy(this.servers.server(i).port());
			this.proxies.add(proxy);
			nodes.add(TestConnections.named("node" + i), TestConnections.to(proxy.port()));
		}
		return opened(TestClients.builder().nodes(nodes.nodes()).listener(this.recorder).assemble(), nodes);
	}

	private static int votes(LockHandle lock) {
		List<LockAttempt> attempts = lock.attempts();
		return (int) attempts.get(attempts.size() - 1)
			.results()
			.stream()
			.filter((vote) -> vote.status() == NodeResult.Status.GRANTED)
			.count();
	}

	@Test
	void reportsUnresponsiveNodeAsTimeout() {
		start(3);
		DefaultRedlock redlock = listening();
		acquired(redlock).close();
		this.servers.server(0).freeze();
		await().untilAsserted(() -> {
			redlock.acquire("a", TTL).close();
			assertThat(redlock.status().nodes().get(0).error())
				.hasValueSatisfying((error) -> assertThat(error).contains("no response"));
		});
		assertThat(availabilityWarnings()).isNotEmpty()
			.allSatisfy((line) -> assertThat(line).contains("no response").doesNotContainIgnoringCase("tls"));
		this.servers.server(0).thaw();
		await().untilAsserted(() -> assertThat(redlock.status().nodes().get(0).available()).isTrue());
		assertThat(redlock.status().nodes().get(0).error()).isEmpty();
	}

	@Test
	void reconnectsToNewPrimaryAfterFailover() {
		start(6);
		// The new primaries were never replicas, so they would pause.
		DefaultRedlock redlock = throughProxies(3, TestConnections.nodes("redlock:", Duration.ZERO));
		redlock.acquire("a", TTL).close();
		for (int i = 0; i < 3; i++) {
			int newPrimary = this.servers.server(3 + i).port();
			this.proxies.get(i).setTarget(newPrimary);
			on(i, (jedis) -> jedis.replicaof("127.0.0.1", newPrimary));
		}
		await().atMost(Duration.ofSeconds(10))
			.ignoreExceptions()
			.untilAsserted(() -> redlock.acquire("a", TTL).close());
	}

	private List<String> availabilityWarnings() {
		return logged(Level.WARN).stream()
			.filter((line) -> !line.contains("may be unsafe") && !line.contains("rejected a request"))
			.toList();
	}

	enum ServerProblem {

		REPLICA("read-only replica") {
			@Override
			void begin(Jedis jedis, int otherPort) {
				jedis.replicaof("127.0.0.1", otherPort);
			}

			@Override
			void end(Jedis jedis) {
				jedis.replicaofNoOne();
			}
		},

		FULL("free memory") {
			@Override
			void begin(Jedis jedis, int otherPort) {
				jedis.configSet("maxmemory", "1");
			}

			@Override
			void end(Jedis jedis) {
				jedis.configSet("maxmemory", "0");
			}
		},

		PERMISSION_MISSING("grant it (see Redis nodes") {
			@Override
			void begin(Jedis jedis, int otherPort) {
				jedis.aclSetUser("default", "-pexpire");
			}

			@Override
			void end(Jedis jedis) {
				jedis.aclSetUser("default", "+pexpire");
			}
		},

		TOO_FEW_REPLICAS("min-replicas-to-write") {
			@Override
			void begin(Jedis jedis, int otherPort) {
				jedis.configSet("min-replicas-to-write", "1");
			}

			@Override
			void end(Jedis jedis) {
				jedis.configSet("min-replicas-to-write", "0");
			}
		};

		private final String hint;

		ServerProblem(String hint) {
			this.hint = hint;
		}

		abstract void begin(Jedis jedis, int otherPort);

		abstract void end(Jedis jedis);

	}

	@ParameterizedTest
	@EnumSource
	@Tag("long")
	void unhealthyNodeIsLoggedOnceAndRecovers(ServerProblem problem) {
		start(3);
		DefaultRedlock redlock = listening();
		assertThat(votes(acquired(redlock))).isGreaterThanOrEqualTo(2);
		on(0, (jedis) -> problem.begin(jedis, this.servers.server(1).port()));
		await().untilAsserted(() -> {
			LockHandle lock = redlock.acquire("a", TTL);
			lock.extend(TTL.plusSeconds(1));
			lock.close();
			assertThat(this.recorder.events("nodeDown")).containsExactly("nodeDown node0");
		});
		for (int i = 0; i < 20; i++) {
			redlock.acquire("a", TTL).close();
		}
		assertThat(availabilityWarnings()).singleElement()
			.asString()
			.contains("node0 is unavailable", problem.hint, "2 of 3 nodes available, quorum 2");
		assertThat(this.recorder.events("nodeUp")).isEmpty();
		on(0, problem::end);
		await().untilAsserted(() -> assertThat(this.recorder.events("nodeUp")).containsExactly("nodeUp node0"));
		assertThat(logged(Level.INFO)).singleElement()
			.asString()
			.contains("node0 is available again", "3 of 3 nodes available, quorum 2");
		await().untilAsserted(() -> {
			try (LockHandle lock = redlock.acquire("a", TTL)) {
				assertThat(this.servers.holding("redlock:a")).as("nodes that hold %s", lock).isEqualTo(3);
			}
		});
	}

	private static LockHandle acquired(DefaultRedlock redlock) {
		try (LockHandle lock = redlock.acquire("a", TTL)) {
			return lock;
		}
	}

	/**
	 * When Redis rejects an unknown command, its error message repeats the command's
	 * arguments. Those arguments include the lock value.
	 */
	@Test
	void unknownCommandErrorDoesNotExposeLockValue() {
		this.servers = new RedisServers(1, "--rename-command", "EVALSHA", "", "--rename-command", "SET", "");
		DefaultRedlock redlock = listening();
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> redlock.acquire("a", TTL))
			.satisfies((ex) -> assertThat(ex.toString() + ex.getAttempts()).doesNotContainPattern("[0-9a-f]{32}"));
		assertThat(availabilityWarnings()).singleElement().asString().contains("does not support a required command");
		assertThat(logged(Level.WARN).toString()).doesNotContainPattern("[0-9a-f]{32}");
	}

	@Tag("long")
	@Test
	void acquiresAfterIdleConnectionsWereKilled() {
		start(3);
		DefaultRedlock redlock = listening();
		redlock.acquire("a", TTL).close();
		for (int round = 0; round < 10; round++) {
			// Wait until every server has processed the release. Killing a connection
			// earlier would discard the release request.
			await().until(() -> this.servers.holding("redlock:a") == 0);
			// Wait until the client's connection to each server is established and idle.
			for (int i = 0; i < 3; i++) {
				int server = i;
				await().until(() -> usedConnectionsOf(server) == 1);
			}
			killConnections();
			Optional<LockHandle> lock = redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL));
			assertThat(lock).as("round %d", round).isPresent();
			assertThat(lock.get().release()).isTrue();
		}
		assertThat(this.recorder.events("nodeDown")).isEmpty();
	}

	private void killConnections() {
		for (int i = 0; i < this.servers.servers().size(); i++) {
			on(i, (jedis) -> jedis
				.clientKill(new ClientKillParams().type(ClientType.NORMAL).skipMe(ClientKillParams.SkipMe.YES)));
		}
	}

	private long usedConnectionsOf(int server) {
		try (Jedis jedis = this.servers.server(server).connect()) {
			return jedis.clientList()
				.lines()
				.filter((line) -> line.contains("name=redlock ") && line.contains("cmd=eval"))
				.count();
		}
	}

	@Test
	@Tag("long")
	void acquiresDuringRollingRestart(@TempDir Path data) {
		start(3, RedisServer.aofArguments(data));
		DefaultRedlock redlock = listening();
		redlock.acquire("a", TTL).close();
		for (RedisServer server : this.servers.servers()) {
			server.kill();
			server.start();
			Optional<LockHandle> lock = redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL));
			assertThat(lock).isPresent();
			assertThat(lock.get().release()).isTrue();
		}
	}

	/**
	 * Simulates a firewall that silently drops all packets of established connections.
	 */
	@Test
	@Tag("long")
	void recoversFromSilentConnectionsWithinDefaultRetries() {
		start(3);
		DefaultRedlock redlock = throughProxies(3);
		redlock.acquire("a", TTL).close();
		this.proxies.forEach(TcpProxy::swallow);
		try (LockHandle lock = redlock.acquire("b", TTL)) {
			assertThat(lock.isValid()).isTrue();
		}
	}

	@Test
	@Tag("long")
	void logsMissingSubscribePermissionOnce() {
		start(1);
		on(0, (jedis) -> jedis.aclSetUser("default", "-subscribe"));
		client().acquire("a", TTL);
		client().acquireAsync(List.of("a"), LockOptions.builder().ttl(TTL).waitTime(Duration.ofMinutes(1)).build());
		// Wait until Redis has rejected the first subscription attempt and two retries.
		on(0, (jedis) -> await().until(() -> jedis.aclLog()
			.stream()
			.filter((entry) -> entry.getObject().equals("subscribe"))
			.mapToLong(AccessControlLogEntry::getCount)
			.sum() >= 3));
		assertThat(availabilityWarnings()).singleElement().asString().contains("notifications", "NOPERM");
	}

	private DefaultRedlock quarantining(Duration quarantine) {
		RedisLockNodes nodes = TestConnections.nodes("redlock:", quarantine);
		for (int i = 0; i < 3; i++) {
			nodes.add(TestConnections.named("node" + i), TestConnections.to(this.servers.server(i).port()));
		}
		return opened(TestClients.builder().nodes(nodes.nodes()).ttl(quarantine).listener(this.recorder).assemble(),
				nodes);
	}

	@Tag("long")
	@Test
	void restartedNodeIsQuarantined() {
		start(3);
		DefaultRedlock redlock = quarantining(Duration.ofSeconds(5));
		await().atMost(Duration.ofSeconds(20)).ignoreExceptions().untilAsserted(() -> {
			try (LockHandle warm = redlock.acquire("warm")) {
				assertThat(this.servers.holding("redlock:warm")).as("nodes that hold %s", warm).isEqualTo(3);
			}
		});
		LockHandle held = redlock.acquire("a");
		await().until(() -> this.servers.holding("redlock:a") == 3);
		for (int i = 0; i < 2; i++) {
			this.servers.server(i).kill();
			this.servers.server(i).start();
		}
		DefaultRedlock other = quarantining(Duration.ofMinutes(10));
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> other.acquire("a", TTL))
			.satisfies((ex) -> assertThat(ex.getReason()).isEqualTo(LockNotAcquiredException.Reason.NO_QUORUM));
		assertThat(availabilityWarnings())
			.anySatisfy((message) -> assertThat(message).contains("was restarted", "redlock.restart-quarantine"));
		// The holder may or may not have repaired the first node before the second one
		// stopped.
		await().until(
				() -> held.isValid() ? this.servers.holding("redlock:a") == 3 : this.servers.holding("redlock:a") == 0);
		held.release();
		await().atMost(Duration.ofSeconds(20)).ignoreExceptions().untilAsserted(() -> {
			try (LockHandle lock = redlock.acquire("b")) {
				assertThat(this.servers.holding("redlock:b")).as("nodes that hold %s", lock).isEqualTo(3);
			}
		});
	}

}
