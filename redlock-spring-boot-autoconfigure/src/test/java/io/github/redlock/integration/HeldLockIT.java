/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;

import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.TcpProxy;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests that held locks survive events on real servers. */
@Timeout(120)
class HeldLockIT {

	private static final LockOptions RENEWED = LockOptions.builder()
		.ttl(Duration.ofSeconds(30))
		.autoExtend(true)
		.waitTime(Duration.ofSeconds(10))
		.build();

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServer server = this.opened.add(new RedisServer());

	private final TcpProxy proxy = this.opened.add(new TcpProxy(this.server.port()));

	private final Jedis administrator = this.opened.add(this.server.connect());

	private DefaultRedlock connect() {
		return (DefaultRedlock) this.opened
			.add(Redlock.builder().node("redis://127.0.0.1:" + this.proxy.port()).closeTimeout(Duration.ZERO).build());
	}

	@Test
	void fullServerStillExtendsAndReleases() {
		Redlock redlock = connect();
		List<LockHandle> locks = List.of(redlock.acquire("exclusive", RENEWED),
				redlock.acquire("read", RENEWED.toBuilder().mode(LockMode.READ).build()),
				redlock.acquire("permit", RENEWED.toBuilder().permits(3).build()));
		this.administrator.configSet("maxmemory", "1");
		assertThatExceptionOfType(LockNotAcquiredException.class)
			.isThrownBy(() -> redlock.tryAcquire(List.of("new"), LockOptions.defaults()));
		assertThat(redlock.status().availableNodes()).isZero();
		assertThat(locks).allSatisfy(
				(lock) -> assertThat(lock.extendAsync(Duration.ofMinutes(1))).succeedsWithin(Duration.ofSeconds(10)));
		assertThat(locks.get(1).releaseAfter(Duration.ofSeconds(1))).isTrue();
		assertThat(locks).allMatch(LockHandle::release);
	}

	@Test
	void forcedReleaseCannotBeRepaired() {
		DefaultRedlock redlock = connect();
		LockHandle lock = redlock.acquire("a", RENEWED);
		assertThat(redlock.forceRelease("a")).isTrue();
		RedisLockNodes nodes = this.opened.add(TestConnections.nodes("redlock:"));
		nodes.add(TestConnections.named("node"), TestConnections.to(this.server.port()));
		LockNode node = nodes.nodes().get(0);
		Function<String, Vote> repair = (value) -> Votes
			.ask(node, LockCommand.REPAIR, new LockRequest(List.of("a"), value, lock.ttl(), 1))
			.join();
		assertThat(repair.apply(lock.value())).isInstanceOf(Vote.Held.class);
		assertThat(repair.apply("another holder")).isEqualTo(Vote.Granted.INSTANCE);
	}

	@Test
	void firstInspectionSucceedsAfterIdleConnectionWasDropped() {
		Redlock redlock = connect();
		assertThat(redlock.inspect("a")).isEmpty();
		this.proxy.swallow();
		assertThat(redlock.inspect("a")).isEmpty();
	}

	@Test
	@Tag("long")
	void droppedIdleConnectionIsDiscardedBeforeItIsNeeded() {
		RedisLockNodes nodes = this.opened.add(TestConnections.nodes("redlock:"));
		nodes.add(TestConnections.named("node"), TestConnections.to(this.proxy.port()));
		LockNode node = nodes.nodes().get(0);
		await().until(() -> Votes.ask(node, LockCommand.PROBE, LockRequest.NOTHING).join() instanceof Vote.Granted);
		this.proxy.swallow();
		await().atMost(Duration.ofSeconds(30)).until(() -> !this.administrator.clientList().contains("user=default"));
		assertThat(Votes.ask(node, LockCommand.PROBE, LockRequest.NOTHING).join()).isInstanceOf(Vote.Granted.class);
	}

}
