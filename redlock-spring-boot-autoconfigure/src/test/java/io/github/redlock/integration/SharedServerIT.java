/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import ch.qos.logback.classic.Level;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.TcpProxy;
import io.github.redlock.support.TestClients;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests configurations in which two node addresses point to the same Redis server. */
class SharedServerIT {

	private static final Duration TTL = Duration.ofSeconds(20);

	private final RedisServers servers = new RedisServers(3);

	private final List<AutoCloseable> opened = new ArrayList<>();

	@AfterEach
	void stop() throws Exception {
		for (AutoCloseable each : this.opened) {
			each.close();
		}
		this.servers.close();
	}

	private TcpProxy aliasFor(RedisServer server) {
		TcpProxy proxy = new TcpProxy(server.port());
		this.opened.add(proxy);
		return proxy;
	}

	private static String[] properties(int... ports) {
		List<String> properties = new ArrayList<>();
		for (int i = 0; i < ports.length; i++) {
			properties.add("redlock.nodes[" + i + "].host=127.0.0.1");
			properties.add("redlock.nodes[" + i + "].port=" + ports[i]);
		}
		return properties.toArray(String[]::new);
	}

	@Test
	void startupFailsIfTwoNodesAreSameServer() {
		TcpProxy twin = aliasFor(this.servers.server(0));
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues(properties(this.servers.server(0).port(), twin.port(), this.servers.server(1).port()))
			.run((context) -> {
				assertThat(context).hasFailed();
				assertThat(context.getStartupFailure()).hasRootCauseInstanceOf(RedlockConfigurationException.class)
					.rootCause()
					.hasMessageContainingAll("are not suitable for locks", "points to the same server",
							String.valueOf(twin.port()), String.valueOf(this.servers.server(0).port()));
			});
	}

	@Test
	void aliasedServerCountsOnceTowardQuorum() {
		TcpProxy second = aliasFor(this.servers.server(0));
		TcpProxy third = aliasFor(this.servers.server(1));
		List<String> log = LogCapture.during(Level.ERROR, () -> {
			RedisLockNodes nodes = TestConnections.nodes("redlock:");
			for (int port : new int[] { this.servers.server(0).port(), second.port(), third.port() }) {
				nodes.add(TestConnections.named("127.0.0.1:" + port), TestConnections.to(port));
			}
			try (DefaultRedlock redlock = TestClients.builder().nodes(nodes.nodes()).assemble()) {
				assertThat(nodes.findSharedServer(Duration.ofSeconds(20))).isPresent();
				// The three nodes point to only two distinct servers, but two servers
				// are enough for a quorum.
				assertThat(redlock.acquire("a", TTL).release()).isTrue();
				third.setTarget(this.servers.server(0).port());
				this.servers.server(1).kill();
				LockOptions once = LockOptions.builder().waitTime(Duration.ZERO).build();
				await().untilAsserted(() -> assertThatExceptionOfType(LockNotAcquiredException.class)
					.isThrownBy(() -> redlock.acquire("b", once.withTtl(TTL)).release())
					.satisfies((ex) -> assertThat(ex.getReason()).isEqualTo(Reason.NO_QUORUM)
						.as("votes %s", ex.getAttempts()))
					.withMessageContaining("points to the same server as node"));
			}
			nodes.close();
		});
		assertThat(log).hasSizeGreaterThanOrEqualTo(1)
			.anySatisfy(
					(line) -> assertThat(line).contains("points to the same server as node", "list each server once"));
	}

	@Test
	void acquiresLockWhenServerIdentityIsUnavailable() {
		for (RedisServer server : this.servers.servers()) {
			try (Jedis jedis = server.connect()) {
				jedis.aclSetUser("default", "-info");
			}
		}
		List<String> log = LogCapture.during(Level.INFO,
				() -> new ApplicationContextRunner()
					.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
					.withPropertyValues(this.servers.properties())
					.run((context) -> assertThat(context.getBean(Redlock.class).acquire("a", TTL).release()).isTrue()));
		assertThat(log).filteredOn((line) -> line.contains("no run_id")).isNotEmpty();
	}

}
