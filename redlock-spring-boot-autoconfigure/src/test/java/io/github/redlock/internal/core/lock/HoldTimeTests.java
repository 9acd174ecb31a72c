/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeCluster.Recorder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests the minimum and maximum hold time of a lock. */
class HoldTimeTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final Duration MINUTE = Duration.ofMinutes(1);

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

	private final DefaultRedlock redlock = this.cluster.client((builder) -> builder.listener(this.recorder));

	private static LockOptions atLeast(Duration minimum) {
		return LockOptions.builder().holdAtLeast(minimum).autoExtend(true).build();
	}

	private static LockOptions atMost(Duration maximum) {
		return LockOptions.builder().maxHold(maximum).autoExtend(true).build();
	}

	private void advance(Duration duration) {
		this.cluster.time().advance(duration);
	}

	private static Duration ms(long millis) {
		return Duration.ofMillis(millis);
	}

	@Test
	void delayedReleaseKeepsResourceLockedForGivenDuration() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		assertThatIllegalArgumentException().isThrownBy(() -> lock.releaseAfter(Duration.ofSeconds(-1)))
			.withMessageContaining("delay");
		assertThat(lock.isValid()).isTrue();
		assertThat(lock.releaseAfter(MINUTE)).isTrue();
		assertThat(lock.isValid()).isFalse();
		advance(Duration.ofSeconds(59));
		assertThat(this.redlock.tryAcquire("a")).isEmpty();
		advance(Duration.ofSeconds(2));
		assertThat(this.redlock.tryAcquire("a")).isPresent();
	}

	@ParameterizedTest
	@CsvSource({ "5, 60", "60, 5" })
	void longerOfDelayAndMinimumHoldTimeApplies(int delay, int minimum) {
		this.redlock.acquire("a", atLeast(Duration.ofSeconds(minimum))).releaseAfter(Duration.ofSeconds(delay));
		assertThat(this.cluster.node(0).ttlOf("a")).isCloseTo(MINUTE, ms(5));
	}

	@Test
	void releasedLockIsNotRenewedDuringMinimumHoldTime() {
		LockHandle lock = this.redlock.acquire("a", atLeast(MINUTE).withTtl(TTL));
		lock.release();
		this.cluster.clearLogs();
		advance(MINUTE.multipliedBy(3));
		assertThat(this.cluster.node(0).log()).isEmpty();
		assertThat(this.cluster.time().scheduled()).isZero();
	}

	@Test
	void releaseAfterMinimumHoldTimeDeletesKeysImmediately() {
		LockHandle lock = this.redlock.acquire("a", atLeast(MINUTE).withTtl(TTL));
		advance(MINUTE);
		assertThat(lock.release()).isTrue();
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(this.cluster.node(0).log()).contains("release [a]");
	}

	@Test
	void minimumHoldTimeDoesNotApplyToCancelledAcquisition() {
		CompletableFuture<LockHandle> future = this.redlock.acquireAsync(List.of("a"), atLeast(MINUTE).withTtl(TTL));
		future.cancel(false);
		advance(ms(1));
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void resentReleaseDeletesKeyAfterMinimumHoldTime() {
		LockHandle lock = this.redlock.acquire("a", atLeast(Duration.ofSeconds(3)).withTtl(TTL));
		advance(ms(1));
		this.cluster.node(0).refuse(true);
		lock.release();
		advance(Duration.ofSeconds(5));
		this.cluster.node(0).refuse(false).log().clear();
		advance(Duration.ofSeconds(3));
		assertThat(this.cluster.node(0).log()).contains("release [a]");
		assertThat(this.cluster.node(0).valueOf("a")).isNull();
	}

	@Test
	void lockIsLostWhenMaximumHoldTimeElapses() {
		LockHandle lock = this.redlock.acquire("a", atMost(MINUTE).withTtl(TTL));
		advance(MINUTE.minus(ms(1)));
		assertThat(lock.isValid()).isTrue();
		assertThat(lock.remainingValidity()).isEqualTo(ms(1));
		advance(ms(1));
		assertThat(lock.isValid()).isFalse();
		advance(ms(1));
		assertThat(this.recorder.events("lost")).hasSize(1);
		assertThat(this.cluster.holding("a")).as("keys after the maximum hold time").isZero();
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::ensureValid)
			.withMessageContaining("maximum hold time");
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::close);
	}

	@Test
	void manualExtensionCannotExceedMaximumHoldTime() {
		LockHandle lock = this.redlock.acquire("a", atMost(MINUTE).withTtl(TTL));
		advance(Duration.ofSeconds(50));
		lock.extend(Duration.ofHours(1));
		assertThat(lock.remainingValidity()).isBetween(Duration.ofSeconds(9), Duration.ofSeconds(10));
		advance(Duration.ofSeconds(11));
		assertThat(lock.isValid()).isFalse();
	}

	@Test
	void maximumHoldTimeBelowTtlLimitsInitialValidity() {
		LockHandle lock = this.redlock.acquire("a", atMost(Duration.ofSeconds(2)).withTtl(TTL));
		assertThat(lock.remainingValidity()).isLessThanOrEqualTo(Duration.ofSeconds(2));
		advance(Duration.ofSeconds(2));
		assertThat(lock.isValid()).isFalse();
		assertThat(this.recorder.events("extended")).isEmpty();
	}

	@Test
	void defaultMaximumHoldTimeReleasesAbandonedLock() {
		DefaultRedlock bounded = this.cluster
			.client((builder) -> builder.defaultOptions(LockOptions.builder().maxHold(MINUTE).build()));
		bounded.acquire("a", LockOptions.builder().ttl(TTL).autoExtend(true).build());
		advance(MINUTE.plusSeconds(1));
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(this.cluster.time().scheduled()).isZero();
	}

	@Test
	void rejectsInvalidHoldTimes() {
		LockOptions.Builder builder = LockOptions.builder();
		assertThatIllegalArgumentException().isThrownBy(() -> builder.holdAtLeast(ms(-1)))
			.withMessageContaining("holdAtLeast")
			.withMessageContaining("-1ms");
		assertThatIllegalArgumentException().isThrownBy(() -> builder.maxHold(Duration.ZERO))
			.withMessageContaining("maxHold = 0s is not positive");
		builder.maxHold(TTL).holdAtLeast(MINUTE);
		assertThatIllegalArgumentException().isThrownBy(builder::build)
			.withMessageContaining("9s")
			.withMessageContaining("1m");
		LockOptions notExtended = LockOptions.builder().holdAtLeast(MINUTE).build();
		assertThatIllegalArgumentException().isThrownBy(() -> this.redlock.acquire("a", notExtended.withTtl(TTL)))
			.withMessageContaining("holdAtLeast = 1m exceeds ttl = 9s");
		DefaultRedlock bounded = this.cluster
			.client((client) -> client.defaultOptions(LockOptions.builder().maxHold(TTL).build()));
		assertThatIllegalArgumentException().isThrownBy(() -> bounded.acquire("a", atLeast(MINUTE).withTtl(TTL)))
			.withMessageContaining("maxHold = 9s is less than holdAtLeast = 1m");
		assertThat(this.cluster.node(0).log()).doesNotContain("acquire [a]");
	}

	@Test
	void toBuilderCopiesOptions() {
		LockOptions options = LockOptions.builder()
			.waitTime(TTL)
			.retryCount(7)
			.retryDelay(ms(8))
			.retryJitter(ms(9))
			.driftFactor(0.1)
			.autoExtend(true)
			.holdAtLeast(TTL)
			.maxHold(MINUTE)
			.build();
		assertThat(options.toBuilder().build()).usingRecursiveComparison().isEqualTo(options);
		assertThat(options.toBuilder().autoExtend(false).build().autoExtend()).contains(false);
	}

}
