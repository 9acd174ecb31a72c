/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.github.redlock.LockContentionException;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests for {@link LockOptions.Builder#failFastAfter}. */
class FailFastTests {

	private static final LockOptions OPTIONS = LockOptions.builder()
		.waitTime(Duration.ofSeconds(20))
		.failFastAfter(Duration.ofSeconds(5))
		.build();

	private final FakeCluster cluster = new FakeCluster(3);

	private final Redlock redlock = this.cluster.client();

	private Duration timeToFail(Class<? extends Throwable> expected) {
		long start = this.cluster.time().nanoTime();
		assertThatExceptionOfType(expected).isThrownBy(() -> this.redlock.acquire("a", OPTIONS));
		return Duration.ofNanos(this.cluster.time().nanoTime() - start);
	}

	private void setFailure(FailureReason reason, RuntimeException error) {
		this.cluster.nodes().subList(0, 2).forEach((node) -> node.failWith(reason, error));
	}

	@ParameterizedTest
	@EnumSource(names = { "UNREACHABLE", "DOWN" })
	void callsFailImmediatelyOnceOutageHasLastedLongEnough(FailureReason reason) {
		for (int outage = 0; outage < 2; outage++) {
			setFailure(reason, new IllegalStateException("down"));
			assertThat(timeToFail(NoQuorumException.class)).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(6));
			assertThat(timeToFail(NoQuorumException.class)).isLessThan(Duration.ofMillis(10));
			setFailure(reason, null);
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(this.redlock.acquire("a", OPTIONS).release()).isTrue();
		}
	}

	@Test
	void queuedCallersFailTogether() {
		setFailure(FailureReason.UNREACHABLE, new IllegalStateException("down"));
		List<CompletableFuture<LockHandle>> calls = Stream.generate(() -> this.redlock.acquireAsync("a", OPTIONS))
			.limit(50)
			.toList();
		this.cluster.time().advance(Duration.ofSeconds(6));
		assertThat(calls).allMatch(CompletableFuture::isCompletedExceptionally);
	}

	@Test
	void outageBeginsWithLossOfQuorumNotOfFirstNode() {
		this.cluster.node(0).refuse(true);
		this.redlock.acquire("a").release();
		this.cluster.time().advance(Duration.ofSeconds(10));
		this.cluster.node(1).refuse(true);
		assertThat(timeToFail(NoQuorumException.class)).isGreaterThanOrEqualTo(Duration.ofSeconds(5));
	}

	@Test
	void shortOutagesDuringOneWaitDoNotAddUp() {
		this.cluster.client().acquire("a", Duration.ofHours(1));
		CompletableFuture<LockHandle> call = this.redlock.acquireAsync("a", OPTIONS);
		for (int outage = 0; outage < 2; outage++) {
			setFailure(FailureReason.UNREACHABLE, new IllegalStateException("down"));
			this.cluster.time().advance(Duration.ofSeconds(3));
			setFailure(FailureReason.UNREACHABLE, null);
			this.cluster.time().advance(Duration.ofSeconds(2));
		}
		assertThat(call).isNotDone();
	}

	@Test
	void contentionUsesTheWholeWaitTimeDespiteAFailedMinority() {
		this.cluster.node(0).failWith(FailureReason.UNREACHABLE, new IllegalStateException("down"));
		this.cluster.client().acquire("a", Duration.ofHours(1));
		assertThat(timeToFail(LockContentionException.class)).isGreaterThanOrEqualTo(Duration.ofSeconds(20));
	}

}
