/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.script;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.util.JedisClusterCRC16;

import org.springframework.data.redis.connection.ClusterSlotHashUtil;

import static org.assertj.core.api.Assertions.assertThat;

class LockKeysTests {

	@ParameterizedTest
	@CsvSource({ "order:42", "{order:42}:stock", "a{b", "x{y}z{w}", "{a}" })
	void fencingCounterIsInTheSlotOfItsLockKey(String resource) {
		for (String prefix : List.of("redlock:", "", "{tag}:", "a}b:", "x{tag}{:")) {
			LockKeys keys = new LockKeys(prefix);
			assertThat(JedisClusterCRC16.getSlot(keys.fenceKey(resource)))
				.isEqualTo(JedisClusterCRC16.getSlot(keys.lockKey(resource)));
		}
	}

	@Test
	void passesLockKeysThenQueuesThenDistinctFencingCounters() {
		LockKeys keys = new LockKeys("p:");
		assertThat(keys(true, "{x}a", "b", "{x}c")).containsExactly("p:{x}a", "p:b", "p:{x}c", keys.queueKey("{x}a"),
				keys.queueKey("b"), keys.queueKey("{x}c"), keys.fenceKey("{x}a"), keys.fenceKey("b"));
		assertThat(keys(false, "a")).containsExactly("p:a", keys.queueKey("a"));
	}

	@ParameterizedTest
	@CsvSource({ "redlock:, order:42", "redlock:, {order:42}:stock", "redlock:, a{b", "{app}:, {order}:1", "'', a" })
	void queueIsInTheSlotOfItsLockKey(String prefix, String resource) {
		LockKeys keys = new LockKeys(prefix);
		assertThat(ClusterSlotHashUtil.calculateSlot(keys.queueKey(resource)))
			.isEqualTo(ClusterSlotHashUtil.calculateSlot(keys.lockKey(resource)));
	}

	/**
	 * The key names of fencing counters must never change, because all versions of the
	 * library have to share the same counters.
	 */
	@ParameterizedTest
	@CsvSource({ "order:42, redlock:fence:{49669}", "{order:42}:stock, redlock:fence:{633}",
			"a, redlock:fence:{49954}" })
	void fencingCounterKeysAreStable(String resource, String fence) {
		assertThat(new LockKeys("redlock:").fenceKey(resource)).isEqualTo(fence);
	}

	@Test
	void fencingCounterUsesSmallestHashTagOfItsSlot() {
		LockKeys keys = new LockKeys("");
		Set<Integer> seen = new HashSet<>();
		for (int number = 1; seen.size() < 16_384; number++) {
			int slot = JedisClusterCRC16.getSlot(Integer.toString(number));
			if (seen.add(slot)) {
				assertThat(keys.fenceKey(slot)).isEqualTo("fence:{" + number + "}");
			}
		}
	}

	@Test
	void numberOfFencingCountersIsLimitedToSlotCount() {
		for (String prefix : List.of("redlock:", "{tag}:")) {
			LockKeys keys = new LockKeys(prefix);
			assertThat(IntStream.range(0, 200_000).mapToObj((i) -> keys.fenceKey("order:" + i)).distinct().count())
				.as("with prefix %s", prefix)
				.isBetween(16_000L, 16_384L);
		}
	}

	private static List<String> keys(boolean fenced, String... resources) {
		VoteCall call = new VoteCall(new LockKeys("p:"), new LockMessage(LockCommand.ACQUIRE,
				new LockRequest(List.of(resources), "v", Duration.ofSeconds(1), fenced ? 1 : LockRequest.NO_TOKEN)),
				(vote) -> {
				});
		return call.keys();
	}

}
