/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests locking when the nodes return different results or respond at different speeds.
 */
class UnevenNodesTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private final FakeCluster cluster = new FakeCluster(3);

	private final DefaultRedlock redlock = this.cluster.client();

	@ParameterizedTest
	@CsvSource({ "1,2", "1,100", "3,2" })
	void lockAcquiredOnMinimalQuorumIsCopiedToRemainingNodeAndSurvivesNodeFailure(int permits, int loserMillis) {
		this.cluster.node(2)
			.hold("a", "loser", Duration.ofMillis(loserMillis))
			.latency(Duration.ZERO, Duration.ofMillis(1));
		LockHandle lock = this.redlock.acquire("a",
				LockOptions.builder().ttl(TTL).permits(permits).autoExtend(true).build());
		this.cluster.time().advance(Duration.ofMillis(2 * loserMillis + 10));
		assertThat(this.cluster.node(2).ttlOf("a")).isEqualTo(this.cluster.node(0).ttlOf("a")).isLessThan(TTL);
		this.cluster.node(0).refuse(true);
		this.cluster.time().advance(TTL.multipliedBy(2));
		assertThat(lock.isValid()).isTrue();
	}

	@Test
	void doesNotRestoreKeyWhenLockIsNoLongerHeldOnQuorum() {
		this.cluster.node(2).hold("a", "loser", Duration.ofMillis(2));
		this.redlock.acquire("a", TTL);
		this.cluster.node(0).wipe();
		this.cluster.time().advance(Duration.ofSeconds(1));
		assertThat(this.cluster.holding("a")).isOne();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 60 })
	void highLatencyClientAcquiresWhileFencingCounterKeepsRising(int millis) {
		this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(millis), Duration.ofMillis(millis)));
		raiseCounterContinuously();
		for (int i = 0; i < 20; i++) {
			long before = this.cluster.node(0).fencingCounterOf("a");
			try (LockHandle lock = this.redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL)).orElseThrow()) {
				assertThat(lock.fencingToken()).isStrictlyBetween(before, this.cluster.time().wallClockMicros());
			}
		}
	}

	private void raiseCounterContinuously() {
		this.cluster.nodes()
			.forEach((node) -> node.fence("a",
					Math.max(node.fencingCounterOf("a"), this.cluster.time().wallClockMicros())));
		this.cluster.time().schedule(500_000, this::raiseCounterContinuously);
	}

	@Test
	void releaseWaitsForLastNodeWhenRepliesDisagree() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		this.cluster.node(1).wipe();
		this.cluster.node(2).wipe().latency(Duration.ZERO, Duration.ofMillis(50));
		assertThat(lock.release()).isFalse();
	}

	@Test
	void releaseWaitsForHungNodeAtMostCommandTimeout() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		this.cluster.node(1).wipe();
		this.cluster.node(2).freeze();
		assertThat(lock.release()).isTrue();
		assertThat(this.cluster.time().elapsed()).isEqualTo(FakeCluster.COMMAND_TIMEOUT);
	}

}
