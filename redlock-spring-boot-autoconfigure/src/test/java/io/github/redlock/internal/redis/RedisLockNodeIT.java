/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

import io.github.redlock.NodeResult;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.core.node.Inspectable;
import io.github.redlock.internal.core.node.Inspectable.Holder;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.RequestKind;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.ServerInfo;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Runs the {@code LockNodeContract} tests against a node with a dedicated Jedis
 * connection. This class also tests behavior that requires a real server.
 */
class RedisLockNodeIT extends AbstractRedisLockNodeIT {

	@Override
	protected void connect(RedisLockNodes nodes, int port) {
		nodes.add(TestConnections.named("real"), TestConnections.to(port));
	}

	private static LockRequest request(String value, String resource) {
		return new LockRequest(List.of(resource), value, TTL, 100);
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, LockRequest.SHARED })
	void probeLeavesLockWithItsNameAlone(int maxHolders) {
		LockRequest lock = new LockRequest(List.of(LockKeys.PROBE), "probe", TTL, LockRequest.NO_TOKEN, 1, maxHolders,
				0, null);
		assertThat(await(Votes.ask(node(), LockCommand.ACQUIRE, lock))).isInstanceOf(Vote.Granted.class);
		assertThat(await(Votes.ask(node(), LockCommand.PROBE, LockRequest.NOTHING))).isInstanceOf(Vote.Granted.class);
		assertThat(ttlOf(LockKeys.PROBE)).isGreaterThan(TTL.dividedBy(2));
		assertThat(await(Votes.ask(node(), LockCommand.RELEASE, lock))).isInstanceOf(Vote.Granted.class);
		assertThat(await(Votes.ask(node(), LockCommand.PROBE, LockRequest.NOTHING))).isInstanceOf(Vote.Granted.class);
		assertThat(this.jedis.exists("redlock:" + LockKeys.PROBE)).isFalse();
	}

	/**
	 * Since Redis 7.2, WAIT returns immediately on a connection that has written nothing.
	 */
	@ParameterizedTest
	@EnumSource
	void grantThatChangesNothingStillWritesForReplicas(RequestKind kind) {
		await(Votes.ask(node(), LockCommand.ACQUIRE, kind.request(1, TTL)));
		for (LockCommand command : List.of(LockCommand.ACQUIRE, LockCommand.EXTEND, LockCommand.REPAIR)) {
			String before = countWrites();
			await(Votes.ask(node(), command, kind.request(1, Duration.ofSeconds(1))));
			assertThat(countWrites()).as("writes after %s", command).isNotEqualTo(before);
		}
	}

	@ParameterizedTest
	@EnumSource
	void holderCanExtendAndReleaseOnFullServer(RequestKind kind) {
		await(Votes.ask(node(), LockCommand.ACQUIRE, kind.request(1, TTL)));
		this.jedis.configSet("maxmemory", "1");
		try {
			for (LockCommand command : List.of(LockCommand.EXTEND, LockCommand.RELEASE_LATER, LockCommand.RELEASE)) {
				assertThat(await(Votes.ask(node(), command, kind.request(1, TTL)))).isInstanceOf(Vote.Granted.class);
			}
		}
		finally {
			this.jedis.configSet("maxmemory", "0");
		}
	}

	private String countWrites() {
		return ServerInfo.parse(this.jedis.info("persistence")).get("rdb_changes_since_last_save").orElseThrow();
	}

	@ParameterizedTest
	@MethodSource("eachResource")
	void repairDoesNotUndoForcedRelease(RequestKind kind, String revoked) {
		LockRequest request = kind.request(1, TTL);
		await(Votes.ask(node(), LockCommand.ACQUIRE, request));
		Inspectable inspector = node().inspector();
		inspector.inspectInOrder(revoked).thenCompose((state) -> inspector.revoke(revoked, state.holders())).join();
		assertThat(await(Votes.ask(node(), LockCommand.REPAIR, request))).isInstanceOf(Vote.Held.class);
		assertThat(valueOf(revoked)).isNull();
	}

	@Test
	void resendsScriptAfterScriptFlush() {
		assertThat(await(Votes.ask(node(), LockCommand.ACQUIRE, request("v1", "a")))).isInstanceOf(Vote.Granted.class);
		this.jedis.scriptFlush();
		assertThat(await(Votes.ask(node(), LockCommand.EXTEND, request("v1", "a")))).isInstanceOf(Vote.Granted.class);
		this.jedis.scriptFlush();
		assertThat(await(Votes.ask(node(), LockCommand.RELEASE, request("v1", "a")))).isInstanceOf(Vote.Granted.class);
		assertThat(valueOf("a")).isNull();
	}

	/**
	 * In this test, the server has cached the release script but not the acquire script.
	 * If the client resent only the acquisition, the lock would be acquired after its
	 * release and would remain held.
	 */
	@Test
	void resentAcquisitionRunsBeforeItsRelease() {
		await(Votes.ask(node(), LockCommand.RELEASE, request("v0", "warm-up")));
		this.jedis.scriptFlush();
		await(Votes.ask(node(), LockCommand.RELEASE, request("v0", "warm-up")));
		server.freeze();
		CompletionStage<Vote> blocker = Votes.ask(node(), LockCommand.PROBE, LockRequest.NOTHING);
		CompletionStage<Vote> acquisition = Votes.ask(node(), LockCommand.ACQUIRE, request("v1", "a"));
		CompletionStage<Vote> release = Votes.ask(node(), LockCommand.RELEASE, request("v1", "a"));
		server.thaw();
		await(blocker);
		assertThat(await(acquisition)).isInstanceOf(Vote.Granted.class);
		assertThat(await(release)).isInstanceOf(Vote.Granted.class);
		assertThat(valueOf("a")).isNull();
	}

	@Test
	void reconnectsAfterServerRestart() {
		RedisServer own = new RedisServer();
		RedisLockNodes ownNodes = TestConnections.nodes("redlock:");
		ownNodes.add(TestConnections.named("own"), TestConnections.to(own.port()));
		LockNode node = ownNodes.nodes().get(0);
		assertThat(await(Votes.ask(node, LockCommand.PROBE, LockRequest.NOTHING))).isInstanceOf(Vote.Granted.class);
		own.kill();
		Vote broken = await(Votes.ask(node, LockCommand.ACQUIRE, request("v1", "a")));
		assertThat(broken).isInstanceOf(Vote.Failed.class);
		assertThat(((Vote.Failed) broken).reason()).isEqualTo(FailureReason.UNREACHABLE);
		own.start();
		assertThat(await(Votes.ask(node, LockCommand.ACQUIRE, request("v1", "a")))).isInstanceOfSatisfying(
				Vote.Failed.class, (vote) -> assertThat(vote.reason()).isEqualTo(FailureReason.RESTARTED));
		assertThat(await(Votes.ask(node, LockCommand.REPAIR, request("v1", "a")))).isInstanceOf(Vote.Granted.class);
		ownNodes.close();
		own.close();
	}

	@Test
	void reportsWrongPasswordAsUnhealthy() {
		RedisServer own = new RedisServer().permit("resetpass", ">secret");
		RedisLockNodes ownNodes = TestConnections.nodes("redlock:");
		ownNodes.add(TestConnections.named("right"), TestConnections.to(own.port(), null, "secret", 3, null));
		ownNodes.add(TestConnections.named("wrong"), TestConnections.to(own.port(), null, "guess", 0, null));
		assertThat(await(Votes.ask(ownNodes.nodes().get(0), LockCommand.PROBE, LockRequest.NOTHING)))
			.isInstanceOf(Vote.Granted.class);
		Vote wrong = await(Votes.ask(ownNodes.nodes().get(1), LockCommand.PROBE, LockRequest.NOTHING));
		assertThat(wrong).isInstanceOf(Vote.Failed.class);
		assertThat(((Vote.Failed) wrong).reason()).isEqualTo(FailureReason.UNHEALTHY);
		assertThat(((Vote.Failed) wrong).error()).hasStackTraceContaining("WRONGPASS");
		ownNodes.close();
		own.close();
	}

	/**
	 * The scores of the sorted sets look like times in the past and in the future, as
	 * those of expired and of live readers do.
	 */
	@ParameterizedTest
	@ValueSource(strings = { "HSET field value", "RPUSH element", "ZADD 1 1:first 2 0:second",
			"ZADD -1 header 9000000000000 0:second" })
	void noScriptChangesKeyOfApplication(String command) {
		await(Votes.ask(node(), LockCommand.ACQUIRE, RequestKind.SEVERAL_RESOURCES.request(1, TTL)));
		List<String> keys = List.of("redlock:a", "redlock:" + LockKeys.PROBE);
		this.jedis.del("redlock:a");
		keys.forEach((key) -> this.jedis.eval("redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))", List.of(key),
				List.of(command.split(" "))));
		byte[] content = this.jedis.dump("redlock:a");
		List<LockRequest> requests = Stream.of(RequestKind.values()).map((kind) -> kind.request(1, TTL)).toList();
		for (LockRequest request : requests) {
			for (LockCommand each : List.of(LockCommand.ACQUIRE, LockCommand.EXTEND, LockCommand.REPAIR)) {
				assertThat(await(Votes.ask(node(), each, request)))
					.isEqualTo(new Vote.Held(Vote.Held.WITHOUT_EXPIRY, 0, "", ""));
			}
		}
		for (LockCommand each : List.of(LockCommand.RELEASE_LATER, LockCommand.ROLLBACK, LockCommand.RELEASE)) {
			assertThat(requests).allMatch((request) -> await(Votes.ask(node(), each, request)) instanceof Vote.Missing);
		}
		assertThat(valueOf("b")).isNull();
		assertThat(await(Votes.ask(node(), LockCommand.PROBE, LockRequest.NOTHING))).isInstanceOf(Vote.Granted.class);
		assertThat(keys).allMatch((key) -> this.jedis.pttl(key) == -1);

		this.jedis.pexpire("redlock:a", TTL.toMillis());
		Inspectable inspector = node().inspector();
		List<Holder> holders = inspector.inspect("a").join().holders();
		assertThat(holders).extracting(Holder::kind).containsExactly(Inspectable.Kind.FOREIGN);
		assertThatThrownBy(inspector.revoke("a", holders)::join).hasMessageContaining("not that of a lock");
		assertThat(keys).allSatisfy((key) -> assertThat(this.jedis.dump(key)).isEqualTo(content));
	}

	@ParameterizedTest
	@ValueSource(strings = { "garbage", "9007199254740992", "1e300" })
	void failsAcquisitionIfFencingCounterIsInvalid(String fence) {
		String key = new LockKeys("redlock:").fenceKey("a");
		if (fence.equals("garbage")) {
			this.jedis.set(key, fence);
		}
		else {
			this.jedis.zadd(key, Double.parseDouble(fence), "t");
		}
		Vote vote = await(Votes.ask(node(), LockCommand.ACQUIRE, request("v1", "a")));
		assertThat(vote).isInstanceOf(Vote.Failed.class);
		assertThat(((Vote.Failed) vote).error()).hasStackTraceContaining(key);
		assertThat(valueOf("a")).isNull();
	}

	@Test
	void raisesNegativeFencingCounter() {
		String key = new LockKeys("redlock:").fenceKey("a");
		this.jedis.zadd(key, -5, "t");
		LockRequest request = request("v1", "a");
		assertThat(await(Votes.ask(node(), LockCommand.ACQUIRE, request))).isEqualTo(Vote.Granted.INSTANCE);
		assertThat(this.jedis.zscore(key, "t")).isEqualTo(request.token());
	}

	@Test
	void treatsKeyWithoutTtlAsHeldIndefinitely() {
		this.jedis.set("redlock:a", "other-client");
		Vote vote = await(Votes.ask(node(), LockCommand.ACQUIRE, request("v1", "a")));
		assertThat(vote).isInstanceOf(Vote.Held.class);
		assertThat(((Vote.Held) vote).remaining()).isEqualTo(Vote.Held.WITHOUT_EXPIRY);
		assertThat(vote.toResult("n", Duration.ZERO, NodeResult.Status.GRANTED))
			.hasToString("n HELD (without expiry) after 0ms");
	}

	@Test
	void closeSendsQueuedRequests() {
		assertThat(await(Votes.ask(node(), LockCommand.ACQUIRE, request("v1", "a")))).isInstanceOf(Vote.Granted.class);
		CompletionStage<Vote> release = Votes.ask(node(), LockCommand.RELEASE, request("v1", "a"));
		node().close();
		assertThat(await(release)).isInstanceOf(Vote.Granted.class);
		assertThat(valueOf("a")).isNull();
	}

	@Test
	void failsRequestsAfterClose() {
		node().close();
		Vote vote = await(Votes.ask(node(), LockCommand.ACQUIRE, request("v1", "a")));
		assertThat(vote).isInstanceOf(Vote.Failed.class);
	}

	@Test
	void storesUnusualResourceNamesUnchanged() {
		for (String resource : List.of("ключ", "a b\tc\n", "\u0000", "💰", "x".repeat(100_000), "a}b", "a{b")) {
			assertThat(await(Votes.ask(node(), LockCommand.ACQUIRE, request("v1", resource)))).as(resource)
				.isInstanceOf(Vote.Granted.class);
			assertThat(valueOf(resource)).isEqualTo("v1");
			assertThat(await(Votes.ask(node(), LockCommand.RELEASE, request("v1", resource))))
				.isInstanceOf(Vote.Granted.class);
		}
	}

}
