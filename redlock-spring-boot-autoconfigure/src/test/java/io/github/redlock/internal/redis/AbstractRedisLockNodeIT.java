/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.core.node.Inspectable;
import io.github.redlock.internal.core.node.Inspectable.Holder;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockNodeContract;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.Votes;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;
import redis.clients.jedis.params.SetParams;

import static org.assertj.core.api.Assertions.assertThat;

/** Base class for running the {@link LockNodeContract} against a real Redis server. */
abstract class AbstractRedisLockNodeIT extends LockNodeContract {

	protected static RedisServer server;

	private RedisLockNodes nodes;

	protected Jedis jedis;

	/** Add the node under test. */
	protected abstract void connect(RedisLockNodes nodes, int port);

	/** Release the resources that {@link #connect} created. */
	protected void disconnect() {
	}

	@BeforeAll
	static void startServer() {
		server = new RedisServer();
	}

	@AfterAll
	static void stopServer() {
		server.close();
	}

	@BeforeEach
	void connectNode() {
		this.jedis = server.connect();
		this.jedis.flushAll();
		this.nodes = TestConnections.nodes("redlock:");
		connect(this.nodes, server.port());
	}

	@AfterEach
	void disconnectNode() {
		this.nodes.close();
		disconnect();
		this.jedis.close();
	}

	@Override
	protected LockNode node() {
		return this.nodes.nodes().get(0);
	}

	@Override
	protected Vote await(CompletionStage<Vote> vote) {
		return vote.toCompletableFuture().join();
	}

	@Override
	protected void hold(String resource, String value, Duration ttl) {
		this.jedis.set("redlock:" + resource, value, SetParams.setParams().px(ttl.toMillis()));
	}

	@Override
	protected void delete(String resource) {
		this.jedis.del("redlock:" + resource);
	}

	@Override
	protected String valueOf(String resource) {
		return this.jedis.get("redlock:" + resource);
	}

	@Override
	protected Duration ttlOf(String resource) {
		return Duration.ofMillis(this.jedis.pttl("redlock:" + resource));
	}

	@Override
	protected long fencingCounterOf(String resource) {
		Double fence = this.jedis.zscore(new LockKeys("redlock:").fenceKey(resource), "t");
		return (fence != null) ? fence.longValue() : 0;
	}

	@Override
	protected void deleteFencingCounter(String resource) {
		this.jedis.del(new LockKeys("redlock:").fenceKey(resource));
	}

	@Test
	void inspectsAndForceReleasesKeyWithLargeForeignValue() {
		this.jedis.set("redlock:a", "owner:" + "x".repeat(1 << 20));
		this.jedis.pexpire("redlock:a", 60_000);
		RedisLockNode node = (RedisLockNode) node();
		assertThat(node.inspector().inspect("a").join().holders()).extracting(Holder::owner).containsExactly("");
		forceRelease(node.inspector()).join();
		assertThat(node.inspector().inspect("a").join().holders()).isEmpty();
	}

	private static CompletableFuture<?> forceRelease(Inspectable node) {
		return node.inspectInOrder("a").thenCompose((state) -> node.revoke("a", state.holders()));
	}

	@Test
	void lateForcedReleaseDoesNotAffectNextHolder() {
		RedisLockNode node = (RedisLockNode) node();
		LockRequest first = new LockRequest(List.of("a"), "v1", TTL, 1);
		await(Votes.ask(node, LockCommand.ACQUIRE, first));
		// Run the acquire and release scripts once to cache them on the server. No later
		// command then has to be resent because of an uncached script.
		await(Votes.ask(node, LockCommand.RELEASE, new LockRequest(List.of("b"), "v0", TTL, 1)));
		node.inspector().inspect("a").join();
		server.freeze();
		CompletableFuture<?> freed = forceRelease(node.inspector());
		Votes.ask(node, LockCommand.RELEASE, first);
		CompletableFuture<Vote> next = Votes.ask(node, LockCommand.ACQUIRE,
				new LockRequest(List.of("a"), "v2", TTL, 2));
		server.thaw();
		CompletableFuture.allOf(freed, next).join();
		assertThat(valueOf("a")).isEqualTo("v2");
	}

	@Test
	void doesNotValidateIdleConnectionBeforeSendingScript() {
		await(Votes.ask(node(), LockCommand.PROBE, LockRequest.NOTHING));
		// Each poll follows an idle period. Some polls overlap the check for replicas.
		Awaitility.await().pollInterval(Duration.ofMillis(300)).untilAsserted(() -> {
			this.jedis.configResetStat();
			await(Votes.ask(node(), LockCommand.PROBE, LockRequest.NOTHING));
			assertThat(this.jedis.info("commandstats")).contains("cmdstat_evalsha:calls=1,")
				.doesNotContain("cmdstat_ping", "cmdstat_info");
		});
	}

	@Test
	void retriesOnNewConnectionWhenIdleConnectionWasClosed() {
		await(Votes.ask(node(), LockCommand.PROBE, LockRequest.NOTHING));
		this.jedis.clientKill(new ClientKillParams().type(ClientType.NORMAL));
		assertThat(await(Votes.ask(node(), LockCommand.ACQUIRE, new LockRequest(List.of("a"), "v1", TTL, 1))))
			.isInstanceOf(Vote.Granted.class);
	}

	@Test
	void scriptErrorContainsServerMessage() {
		this.jedis.set(new LockKeys("redlock:").fenceKey("a"), "text");
		Vote vote = await(Votes.ask(node(), LockCommand.ACQUIRE, new LockRequest(List.of("a"), "v1", TTL, 1)));
		assertThat(((Vote.Failed) vote).error()).hasMessageContaining("does not hold a fencing token");
	}

}
