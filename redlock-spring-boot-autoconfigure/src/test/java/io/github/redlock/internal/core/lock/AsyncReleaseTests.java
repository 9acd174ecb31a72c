/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests for {@link LockOptions.Builder#asyncRelease}. */
class AsyncReleaseTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final Duration ROUND_TRIP = Duration.ofMillis(10);

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

	private final DefaultRedlock redlock = this.cluster.client((builder) -> builder.listener(this.recorder)
		.defaultOptions(LockOptions.builder().asyncRelease(true).build()));

	@BeforeEach
	void addLatency() {
		this.cluster.nodes().forEach((node) -> node.latency(ROUND_TRIP, Duration.ZERO));
	}

	@Test
	void acquireAndReleaseTakeOneRoundTripAndAllowImmediateReacquisition() {
		this.redlock.acquire("a", TTL).close();
		assertThat(this.redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL)).orElseThrow().release()).isTrue();
		assertThat(this.cluster.time().elapsed()).isEqualTo(ROUND_TRIP.multipliedBy(2));
	}

	@Test
	void perCallOptionOverridesDefaultOfAsyncRelease() {
		this.redlock.acquire("a", LockOptions.builder().ttl(TTL).asyncRelease(false).build()).close();
		assertThat(this.cluster.time().elapsed()).isEqualTo(ROUND_TRIP.multipliedBy(2));
	}

	@Test
	void releaseFutureCompletesImmediatelyButShutdownWaitsForNodesToRespond() {
		CompletableFuture<Boolean> released = this.redlock.acquire("a", TTL).releaseAsync();
		CompletionStage<Void> drained = this.redlock.active().whenReleased();
		this.cluster.time().advance(Duration.ZERO);
		assertThat(released).isCompletedWithValue(true);
		assertThat(drained).isNotDone();
		this.cluster.time().advance(ROUND_TRIP);
		assertThat(drained).isDone();
	}

	@Test
	void publishesEventWhenReleaseDetectsLoss() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		this.cluster.nodes().forEach(FakeLockNode::wipe);
		lock.close();
		this.cluster.time().advance(ROUND_TRIP);
		assertThat(this.recorder.events("lost")).containsExactly("lost [a]");
	}

	@Test
	void closeThrowsWhenLossIsAlreadyKnown() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		this.cluster.time().pause(TTL);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::close);
	}

}
