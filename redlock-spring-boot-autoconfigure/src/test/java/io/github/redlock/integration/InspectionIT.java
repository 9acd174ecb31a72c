/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import io.github.redlock.LockHandle;
import io.github.redlock.LockInfo;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.node.Inspectable;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.RedisCluster;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.TestClients;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

/** Tests for {@link Redlock#inspect} and {@link Redlock#findLocks} on real servers. */
@Timeout(120)
class InspectionIT {

	private static final Duration TTL = Duration.ofMinutes(2);

	private static final LockOptions WAITING = LockOptions.builder().ttl(TTL).waitTime(TTL).build();

	private static final String RANDOM = "0123456789abcdef".repeat(2);

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private DefaultRedlock client(String prefix, String owner, RedisServers servers) {
		RedisLockNodes nodes = this.opened.add(TestConnections.nodes(prefix));
		servers.servers()
			.forEach((server) -> nodes.add(TestConnections.named("node" + server.port()),
					TestConnections.to(server.port())));
		return this.opened.add(TestClients.builder().nodes(nodes.nodes()).owner(owner).assemble());
	}

	@Test
	void reportsAllLockTypesAndSkipsInternalKeys() {
		RedisServers servers = this.opened.add(new RedisServers(3));
		Redlock holder = client("redlock:", "shop@host:1", servers);
		Redlock other = client("redlock:", "other", servers);
		holder.acquire("exclusive", WAITING);
		for (Redlock redlock : List.of(holder, other)) {
			redlock.acquire("read", WAITING.toBuilder().mode(LockMode.READ).build());
			redlock.acquire("semaphore", WAITING.toBuilder().permits(3).build());
		}
		holder.acquire("semaphore", WAITING.toBuilder().ttl(Duration.ofMillis(500)).permits(3).build());
		for (LockMode mode : LockMode.values()) {
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(
					() -> other.acquire("exclusive", LockOptions.builder().mode(mode).waitTime(Duration.ZERO).build()))
				.withMessageContaining("held by shop@host:1")
				.satisfies((ex) -> assertThat(ex.getOwner()).hasValue("shop@host:1"));
		}
		CompletableFuture<LockHandle> waiter = other.acquireAsync("exclusive", WAITING);
		await().untilAsserted(() -> assertThat(other.findLocks("", 10))
			.extracting(LockInfo::resource, LockInfo::mode, LockInfo::permitsInUse, LockInfo::owners, LockInfo::waiters)
			.containsExactly(tuple("exclusive", LockMode.EXCLUSIVE, 0, List.of("shop@host:1"), 1),
					tuple("read", LockMode.READ, 0, List.of("other", "shop@host:1"), 0),
					tuple("semaphore", LockMode.EXCLUSIVE, 2, List.of("other", "shop@host:1"), 0)));
		assertThat(other.findLocks("", 10))
			.allSatisfy((lock) -> assertThat(lock.remainingTtl().orElseThrow()).isBetween(Duration.ofMinutes(1), TTL));
		waiter.cancel(false);
	}

	@Test
	void reportsAllHoldersOfLargeSemaphore() {
		Redlock redlock = client("redlock:", "me", this.opened.add(new RedisServers(3)));
		LockOptions options = WAITING.toBuilder().permits(2100).build();
		IntStream.range(0, 2050).forEach((i) -> redlock.acquire("seats", options));
		redlock.acquire("seats", options.withTtl(Duration.ofHours(1)));
		assertThat(redlock.getSemaphore("seats", 2100).availablePermits()).isEqualTo(49);
		LockInfo info = redlock.inspect("seats").orElseThrow();
		assertThat(info.holders()).isEqualTo(2051);
		assertThat(info.owners()).hasSize(2051);
		assertThat(info.remainingTtl().orElseThrow()).isGreaterThan(TTL);
		assertThat(redlock.forceRelease("seats")).isTrue();
		assertThat(redlock.inspect("seats")).isEmpty();
	}

	@Test
	void treatsPrefixesLiterallyAndScansAllPages() {
		RedisServers servers = this.opened.add(new RedisServers(1));
		try (Jedis jedis = servers.server(0).connect()) {
			jedis.eval("for i = 1, 20000 do redis.call('SET', 'data:' .. i, i) end");
			jedis.set("app1:foreign", "x");
		}
		servers.server(0).permit("~*", "&*");
		Redlock redlock = client("app[1]:", "me", servers);
		List<String> names = List.of("a*", "a?", "a[b]", "a\\b", "ab", "\u00e4");
		names.forEach((name) -> redlock.acquire(name, WAITING));
		assertThat(names).allSatisfy(
				(name) -> assertThat(redlock.findLocks(name, 10)).extracting(LockInfo::resource).containsExactly(name));
		assertThat(redlock.findLocks("", 10)).extracting(LockInfo::resource).isEqualTo(names);
		assertThat(redlock.findLocks("", 2)).hasSize(2);
		assertThat(redlock.findLocks("\ud83d", 10)).as("half of a surrogate pair").isEmpty();
		assertThat(redlock.findLocks("\ud83d", 10)).as("half of a surrogate pair").isEmpty();
	}

	@Test
	void hidesApplicationDataWhenKeyPrefixIsEmpty() {
		RedisServers servers = this.opened.add(new RedisServers(1));
		servers.server(0).permit("~*", "&*");
		servers.holdAll("session", "alice:secret", TTL.toMillis());
		servers.holdAll("node-redlock", RANDOM, TTL.toMillis());
		try (Jedis jedis = servers.server(0).connect()) {
			jedis.set("password", "alice:" + RANDOM);
			jedis.hset("hash", "alice", "secret");
			jedis.zadd("ranking", Long.MAX_VALUE, "1:alice:" + RANDOM);
			jedis.zadd("ranking", 1, "shared-article");
			jedis.expire("ranking", 100);
		}
		Redlock redlock = client("", "me", servers);
		redlock.acquire("own", WAITING);
		assertThat(redlock.findLocks("", 10)).extracting(LockInfo::resource, LockInfo::owners)
			.containsExactly(tuple("node-redlock", List.of()), tuple("own", List.of("me")));
		for (String key : List.of("session", "password", "hash", "ranking")) {
			assertThat(redlock.inspect(key).orElseThrow().owners()).isEmpty();
			assertThatExceptionOfType(LockNotAcquiredException.class)
				.isThrownBy(() -> redlock.acquire(key, LockOptions.builder().waitTime(Duration.ZERO).build()))
				.withMessageNotContaining("alice");
		}
		assertThat(redlock.inspect("password").orElseThrow().remainingTtl()).isEmpty();
	}

	@Test
	@Tag("long")
	void failsInsteadOfReportingFreeLockWhileRestartedServerIsInQuarantine() {
		RedisServer server = this.opened.add(new RedisServers(1)).server(0);
		RedisLockNodes nodes = this.opened.add(TestConnections.nodes("redlock:", Duration.ofSeconds(2)));
		nodes.add(TestConnections.named("node"), TestConnections.to(server.port()));
		Inspectable inspector = nodes.nodes().get(0).inspector();
		await().ignoreExceptions().until(() -> inspector.inspect("a").join().holders().isEmpty());
		server.kill();
		server.start();
		assertThatThrownBy(inspector.inspect("a")::join).hasMessageContaining("restarted recently");
		assertThatThrownBy(inspector.scan("")::join).hasMessageContaining("restarted recently");
		await().ignoreExceptions().until(() -> inspector.inspect("a").join().holders().isEmpty());
	}

	@Test
	void reportsLockStateBasedOnQuorumOfNodes() {
		RedisServers servers = this.opened.add(new RedisServers(3));
		Redlock redlock = client("redlock:", "me", servers);
		servers.holdAll("redlock:held", "me:" + RANDOM, TTL.toMillis());
		try (Jedis first = servers.server(0).connect(); Jedis second = servers.server(1).connect()) {
			first.set("redlock:leftover", "me:" + RANDOM);
			second.del("redlock:held");
		}
		assertThat(redlock.findLocks("", 10)).extracting(LockInfo::resource).containsExactly("held");
		servers.server(0).freeze();
		assertThat(redlock.findLocks("", 10)).extracting(LockInfo::resource).containsExactly("held");
		servers.server(0).kill();
		assertThat(redlock.inspect("free")).isEmpty();
		servers.server(1).kill();
		assertThatExceptionOfType(RedlockException.class).isThrownBy(() -> redlock.inspect("free"))
			.withMessageContaining("1 of 3 nodes responded");
	}

	@Test
	void missingScanPermissionIsExplainedAndDoesNotAffectLocking() {
		RedisServers servers = this.opened.add(new RedisServers(1));
		servers.server(0).permit("-scan");
		DefaultRedlock redlock = client("redlock:", "me", servers);
		redlock.acquire("a", WAITING);
		for (int i = 0; i < 5; i++) {
			assertThatExceptionOfType(RedlockException.class).isThrownBy(() -> redlock.findLocks("", 1))
				.withMessageContaining("+scan");
		}
		assertThat(redlock.status().availableNodes()).isEqualTo(1);
		assertThat(redlock.inspect("a")).isPresent();
	}

	@Test
	void worksWithUserSuppliedLettuceFactory() {
		RedisServer server = this.opened.add(new RedisServer());
		LettuceConnectionFactory factory = new LettuceConnectionFactory("127.0.0.1", server.port());
		factory.afterPropertiesSet();
		this.opened.<AutoCloseable>add(factory::destroy);
		Redlock redlock = this.opened.add(Redlock.builder().node("node", factory).build());
		redlock.acquire("a", WAITING);
		assertThat(redlock.findLocks("", 10)).extracting(LockInfo::resource).containsExactly("a");
	}

	@Tag("long")
	@ParameterizedTest
	@EnumSource
	void scansAllClusterMastersWithoutDisturbingLocks(ClientType client) {
		RedisCluster cluster = this.opened.add(new RedisCluster());
		ApplicationContextRunner runner = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues("redlock.client-type=" + client,
					"redlock.nodes[0].cluster.nodes=127.0.0.1:" + cluster.server(0).port());
		List<String> names = IntStream.range(10, 40).mapToObj((i) -> "order:" + i).toList();
		for (String prefix : List.of("redlock:{tag}:", "redlock:")) {
			runner.withPropertyValues("redlock.key-prefix=" + prefix).run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				List<LockHandle> locks = names.stream().map((name) -> redlock.acquire(name, WAITING)).toList();
				assertThat(redlock.findLocks("order:", 100)).extracting(LockInfo::resource).isEqualTo(names);
				locks.forEach(LockHandle::close);
			});
		}
		// Pause the first cluster master so that the search hangs. Locking must still
		// work for a resource that is stored on the second master.
		runner.run((context) -> {
			DefaultRedlock redlock = context.getBean(DefaultRedlock.class);
			redlock.acquire("{a}", WAITING).close();
			try (Jedis jedis = cluster.server(0).connect()) {
				jedis.clientPause(30_000);
			}
			CompletableFuture<?> search = CompletableFuture.runAsync(() -> redlock.findLocks("", 100));
			while (!search.isDone()) {
				assertThat(redlock.tryAcquire("{a}").orElseThrow().release()).isTrue();
			}
			assertThatExceptionOfType(CompletionException.class).isThrownBy(search::join)
				.withCauseInstanceOf(RedlockException.class);
			assertThat(redlock.status().availableNodes()).isEqualTo(1);
			cluster.server(0).kill();
		});
	}

	@Test
	void forcedReleaseKeepsKeyWithoutExpiry() {
		try (RedisServers own = new RedisServers(1);
				Redlock redlock = Redlock.builder().node("redis://127.0.0.1:" + own.server(0).port()).build();
				Jedis jedis = new Jedis("127.0.0.1", own.server(0).port())) {
			jedis.set("redlock:settings", "text");
			assertThatExceptionOfType(RedlockException.class).isThrownBy(() -> redlock.forceRelease("settings"))
				.withMessageContainingAll("is not a lock", "no expiry", "Delete the key")
				.withMessageNotContainingAny("nodes responded", "retry");
			assertThat(jedis.get("redlock:settings")).isEqualTo("text");
		}
	}

	@Test
	void warnsOncePerResourceOnlyIfKeyWithoutExpiryPreventsQuorum() {
		RedisServers servers = this.opened.add(new RedisServers(3));
		Redlock redlock = client("redlock:", "me", servers);
		List<String> blocked = IntStream.range(0, 25).mapToObj((i) -> "job" + i).toList();
		servers.holdAll("redlock:held", "other", TTL.toMillis());
		for (RedisServer server : servers.servers()) {
			try (Jedis jedis = server.connect()) {
				blocked.forEach((name) -> jedis.set("redlock:" + name, "text"));
			}
		}
		try (Jedis jedis = servers.server(0).connect()) {
			jedis.persist("redlock:held");
		}
		redlock.acquire("connected", WAITING).close();
		assertThat(warningsWhileTrying(redlock, List.of("held"))).isEmpty();
		assertThat(warningsWhileTrying(redlock, List.of("job0", "job0"))).singleElement()
			.asString()
			.contains("job0", "Delete the key");
		assertThat(warningsWhileTrying(redlock, blocked)).hasSize(19);
	}

	private static List<String> warningsWhileTrying(Redlock redlock, List<String> resources) {
		return LogCapture.during("io.github.redlock.internal.core.lock", Level.WARN,
				() -> resources.forEach((resource) -> assertThat(redlock.tryAcquire(resource)).isEmpty()));
	}

}
