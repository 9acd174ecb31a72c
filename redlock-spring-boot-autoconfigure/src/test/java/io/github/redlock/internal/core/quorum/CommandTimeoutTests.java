/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.Optional;

import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for the default {@link CommandTimeout}, and for the limits that derive from it.
 */
class CommandTimeoutTests {

	private static final Duration STALL = Duration.ofMillis(1500);

	private static void stall(FakeCluster cluster) {
		cluster.nodes().forEach((node) -> cluster.time().schedule(STALL.toNanos(), node.freeze()::thaw));
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 3, 5 })
	void delayOfAllResponsesFailsNoAttempt(int nodes) {
		FakeCluster cluster = new FakeCluster(nodes);
		DefaultRedlock redlock = cluster.client();
		stall(cluster);
		assertThat(redlock.tryAcquire("a")).isPresent();
	}

	@ParameterizedTest
	@CsvSource({ "1, , 2200", "2, , 2200", "3, , 1200", "1, PT2S, 4000", "3, PT0.7S, 1400" })
	void silentConnectionIsReplacedEarlyOnlyByDefaultAndWithSpareNode(int nodes, Duration configured, long expected) {
		assertThat(CommandTimeout.of(configured, nodes).readTimeout()).hasMillis(expected);
	}

	@ParameterizedTest
	@CsvSource({ "1, , 2000", "2, , 2000", "3, , 2000", "1, 200, 200", "3, 700, 700" })
	void silentNodesFailAttemptAfterTimeout(int nodes, Long configured, long expected) {
		FakeCluster cluster = new FakeCluster(nodes);
		DefaultRedlock redlock = cluster.client((
				builder) -> Optional.ofNullable(configured).map(Duration::ofMillis).ifPresent(builder::commandTimeout));
		cluster.nodes().forEach(FakeLockNode::freeze);
		assertThatExceptionOfType(NoQuorumException.class).isThrownBy(() -> redlock.tryAcquire("a"));
		assertThat(cluster.time().elapsed()).hasMillis(expected);
	}

	@Test
	void grantThatArrivesAfterItsTtlDoesNotCount() {
		FakeCluster cluster = new FakeCluster(1);
		DefaultRedlock redlock = cluster.client();
		stall(cluster);
		LockOptions options = LockOptions.builder().ttl(Duration.ofSeconds(1)).waitTime(Duration.ZERO).build();
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> redlock.acquire("a", options));
		cluster.time().advance(Duration.ofMillis(10));
		assertThat(cluster.holding("a")).isZero();
	}

	@Test
	void stallDoesNotLengthenTheGracePeriodOfSplitVote() {
		FakeCluster cluster = new FakeCluster(2);
		DefaultRedlock redlock = cluster.client();
		cluster.node(0).hold("a", "other", Duration.ofMinutes(1));
		stall(cluster);
		assertThat(redlock.tryAcquire("a")).isEmpty();
		assertThat(cluster.time().elapsed()).isLessThan(Duration.ofSeconds(2));
	}

	@Test
	void splitVoteIsRetriedWhileSlowNodeAnswersEarlierRequests() {
		FakeCluster cluster = new FakeCluster(3);
		DefaultRedlock redlock = cluster.client();
		cluster.node(2).latency(Duration.ofMillis(300), Duration.ofMillis(300));
		for (int i = 0; i < 10; i++) {
			redlock.acquire("other").close();
			cluster.time().advance(Duration.ofMillis(100));
		}
		cluster.node(0).hold("a", "first rival", Duration.ofMillis(100));
		cluster.node(2).hold("a", "second rival", Duration.ofSeconds(1));
		assertThat(redlock.tryAcquire("a")).isPresent();
	}

	@Test
	void longerDefaultDoesNotWarnAboutMoreTtls() {
		DefaultRedlock redlock = new FakeCluster(1).client();
		assertThat(LogCapture.during(() -> redlock.acquire("a", Duration.ofMillis(600)))).isEmpty();
		assertThat(LogCapture.during(() -> redlock.acquire("b", Duration.ofMillis(599)))).hasSize(1);
	}

}
