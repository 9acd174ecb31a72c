/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.TcpProxy;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.TlsServers;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;

import org.springframework.boot.ssl.SslBundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests for TLS and ACLs on real servers. */
class SecuredNodeIT {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	@TempDir
	private Path directory;

	private TlsServers tls() {
		return new TlsServers(this.directory);
	}

	private LockNode node(RedisServer server, String user, String password, SslBundle ssl) {
		RedisLockNodes nodes = this.opened.add(TestConnections.nodes("redlock:"));
		nodes.add(TestConnections.named("secured"), TestConnections.to(server.port(), user, password, 0, ssl));
		return nodes.nodes().get(0);
	}

	private static Throwable error(Vote vote) {
		assertThat(vote).isInstanceOf(Vote.Failed.class);
		return ((Vote.Failed) vote).error();
	}

	private LockNode node(int port, SslBundle tls) {
		RedisLockNodes nodes = this.opened.add(TestConnections.nodes("redlock:"));
		nodes.add(TestConnections.named("secured"), TestConnections.to(port, null, null, 0, tls));
		return nodes.nodes().get(0);
	}

	private static Vote probe(LockNode node) {
		return Votes.ask(node, LockCommand.PROBE, LockRequest.NOTHING).join();
	}

	@Tag("long")
	@Test
	void firstAttemptSucceedsAfterIdleTlsConnectionWasClosed() throws Exception {
		KeyStore keyStore = tls().certificateFor("ip:127.0.0.1");
		RedisServer server = this.opened.add(tls().start(keyStore));
		SslBundle ssl = TestConnections.trustBundle(keyStore);
		DefaultRedlock redlock = this.opened
			.add(TestClients.builder().nodes(List.of(node(server, null, null, ssl))).assemble());
		try (Jedis jedis = TlsServers.connect(server.port(), ssl.createSslContext())) {
			redlock.acquire("a", Duration.ofSeconds(30)).close();
			assertThat(jedis.clientKill(new ClientKillParams().type(ClientType.NORMAL))).isPositive();
		}
		LockHandle lock = redlock.tryAcquire("a", LockOptions.defaults().withTtl(Duration.ofSeconds(30))).orElseThrow();
		assertThat(lock.release()).isTrue();
	}

	@Test
	void reconnectsOverTlsAfterServerRestart() throws Exception {
		KeyStore keyStore = tls().certificateFor("ip:127.0.0.1");
		RedisServer server = this.opened.add(tls().start(keyStore));
		LockNode node = node(server.port(), TestConnections.trustBundle(keyStore));
		for (int i = 0; i < 3; i++) {
			assertThat(probe(node)).isInstanceOf(Vote.Granted.class);
			server.kill();
			assertThat(error(probe(node))).isNotNull();
			server.start();
			await().until(() -> probe(node) instanceof Vote.Granted);
		}
	}

	/**
	 * The test simulates a half-open connection with a proxy that drops all traffic
	 * without closing either socket.
	 */
	@Test
	@Tag("long")
	void replacesHalfOpenTlsConnection() throws Exception {
		KeyStore keyStore = tls().certificateFor("ip:127.0.0.1");
		RedisServer server = this.opened.add(tls().start(keyStore));
		TcpProxy proxy = this.opened.add(new TcpProxy(server.port()));
		DefaultRedlock redlock = this.opened.add(TestClients.builder()
			.nodes(List.of(node(proxy.port(), TestConnections.trustBundle(keyStore))))
			.assemble());
		redlock.acquire("a", Duration.ofSeconds(30)).close();
		proxy.swallow();
		assertThatExceptionOfType(LockNotAcquiredException.class)
			.isThrownBy(() -> redlock.tryAcquire("b", LockOptions.defaults().withTtl(Duration.ofSeconds(30))));
		await().atMost(Duration.ofSeconds(20))
			.ignoreExceptionsInstanceOf(LockNotAcquiredException.class)
			.until(() -> redlock.tryAcquire("c", LockOptions.defaults().withTtl(Duration.ofSeconds(30)))
				.map(LockHandle::release)
				.isPresent());
	}

	@ParameterizedTest
	@ValueSource(strings = { "no", "yes" })
	void reportsConnectionLimitOfServer(String clusterEnabled) {
		RedisServer full = this.opened.add(new RedisServer("--maxclients", "1", "--cluster-enabled", clusterEnabled,
				"--dir", this.directory.toString()));
		try (Jedis jedis = full.connect()) {
			jedis.ping();
			assertThat(error(probe(node(full.port(), null)))).hasMessageContaining("maxclients");
		}
	}

	@Test
	@Tag("long")
	void firstAttemptWaitsForTheHandshake() throws Exception {
		KeyStore keyStore = tls().certificateFor("ip:127.0.0.1");
		SslBundle settings = TestConnections.trustBundle(keyStore);
		for (SslBundle tls : new SslBundle[] { settings, null }) {
			RedisServer server = this.opened.add((tls != null) ? tls().start(keyStore) : new RedisServer());
			TcpProxy proxy = this.opened.add(new TcpProxy(server.port()));
			proxy.hold();
			DefaultRedlock redlock = this.opened
				.add(TestClients.builder().nodes(List.of(node(proxy.port(), tls))).assemble());
			CompletableFuture<Optional<LockHandle>> attempt = redlock.tryAcquireAsync("a",
					LockOptions.defaults().withTtl(Duration.ofSeconds(30)));
			await().during(Duration.ofMillis(600)).until(() -> !attempt.isDone());
			proxy.unblock();
			assertThat(attempt.get(20, TimeUnit.SECONDS)).isPresent();
			attempt.get().get().release();
		}
	}

	/**
	 * Exclusive locks work even if the Redis user is not allowed to use pub/sub or the
	 * TIME and INFO commands.
	 */
	@Test
	void exclusiveLockWorksWithMinimalPermissions() {
		RedisServer server = this.opened.add(new RedisServer());
		try (Jedis jedis = server.connect()) {
			jedis.aclSetUser("locker", "on", ">secret", "~redlock:*", "+eval", "+evalsha", "+get", "+set", "+del",
					"+pttl", "+pexpire", "+zadd", "+zscore", "+zrank", "+zrange", "+zrangebyscore", "+zrevrangebyscore",
					"+zrem");
		}
		LockNode node = node(server, "locker", "secret", null);
		assertThat(probe(node)).isInstanceOf(Vote.Granted.class);
		DefaultRedlock redlock = this.opened.add(TestClients.builder().nodes(List.of(node)).assemble());
		LockHandle lock = redlock.acquire("a", Duration.ofSeconds(30));
		lock.extend();
		assertThat(lock.release()).isTrue();
	}

	@Test
	void reportsMissingKeyPermissionAsErrorReply() {
		RedisServer server = this.opened.add(new RedisServer());
		try (Jedis jedis = server.connect()) {
			jedis.aclSetUser("locker", "on", ">secret", "~other:*", "+@all");
		}
		Vote vote = Votes
			.ask(node(server, "locker", "secret", null), LockCommand.ACQUIRE,
					new LockRequest(List.of("a"), "v", Duration.ofSeconds(30), 1))
			.join();
		assertThat(vote).isInstanceOf(Vote.Failed.class);
		assertThat(((Vote.Failed) vote).reason()).isEqualTo(FailureReason.ERROR_REPLY);
		assertThat(((Vote.Failed) vote).error()).hasStackTraceContaining("NOPERM");
	}

}
