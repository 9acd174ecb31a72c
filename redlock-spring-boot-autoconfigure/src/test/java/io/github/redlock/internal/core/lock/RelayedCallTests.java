/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.event.RedlockObserver;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.mockito.Answers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;

/** Tests for the blocking call of a virtual thread that must wait for a carrier. */
class RelayedCallTests {

	private static final Duration TTL = Duration.ofSeconds(1);

	private final FakeCluster cluster = new FakeCluster(3);

	private final FakeCluster.Recorder listener = new FakeCluster.Recorder();

	private final RedlockObserver observer = mock(Answers.CALLS_REAL_METHODS);

	private final DefaultRedlock redlock = this.cluster
		.client((builder) -> builder.observer(this.observer).listener(this.listener));

	private int wakeups;

	/** Let each of the first wakeups take two TTLs. */
	private void delayWakeups(int count) {
		this.cluster.time().simulateVirtualThreads(() -> {
			if (++this.wakeups <= count) {
				this.cluster.time().advance(TTL.multipliedBy(2));
			}
		});
	}

	@Test
	void wakesCallerOnceDespiteContention() {
		delayWakeups(0);
		this.cluster.nodes().forEach((node) -> node.hold("a", "other", TTL));
		LockHandle lock = this.redlock.acquire("a", LockOptions.builder().waitTime(Duration.ofSeconds(5)).build());
		assertThat(lock.attempts()).hasSizeGreaterThan(1);
		assertThat(this.wakeups).isOne();
	}

	@Test
	void renewsLockUntilCallerResumes() {
		delayWakeups(1);
		assertThat(this.redlock.acquire("a", LockOptions.builder().ttl(TTL).autoExtend(true).build()).isValid())
			.isTrue();
		assertThat(this.listener.events("lost")).isEmpty();
	}

	@Test
	void retriesExpiredLeaseAndCountsOneAcquisition() {
		delayWakeups(2);
		assertThat(this.redlock.acquire("a", TTL).isValid()).isTrue();
		then(this.observer).should().acquired(any(), any(), any());
		then(this.observer).should(never()).notAcquired(any(), any(), any(), any());
	}

	static Stream<Arguments> failsIfEachLeaseExpires() {
		return Stream.of(Arguments.of(LockOptions.builder().retryCount(1), 2),
				Arguments.of(LockOptions.builder().waitTime(Duration.ZERO), 1),
				Arguments.of(LockOptions.builder().waitTime(Duration.ofSeconds(5)), 3));
	}

	@ParameterizedTest
	@MethodSource
	void failsIfEachLeaseExpires(LockOptions.Builder options, int acquisitions) {
		delayWakeups(100);
		assertThatExceptionOfType(LockNotAcquiredException.class)
			.isThrownBy(() -> this.redlock.acquire("a", options.ttl(TTL).build()))
			.withMessageContaining("before the virtual thread could run again");
		assertThat(this.wakeups).isEqualTo(acquisitions);
		then(this.observer).should().notAcquired(any(), eq(Reason.EXPIRED), any(), any());
		then(this.observer).should(never()).acquired(any(), any(), any());
	}

	@Test
	void failedAttemptsAndExpiriesShareRetryCount() {
		delayWakeups(1);
		this.cluster.nodes().forEach((node) -> node.hold("a", "other", Duration.ofMillis(20)).loseNotifications());
		LockOptions options = LockOptions.builder().ttl(TTL).retryCount(1).build();
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> this.redlock.acquire("a", options))
			.matches((ex) -> ex.getReason() == Reason.EXPIRED);
	}

	@Test
	void failsAsClosedIfClientClosesBeforeCallerResumes() {
		this.cluster.time().simulateVirtualThreads(this.redlock::close);
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> this.redlock.tryAcquire("a"))
			.matches((ex) -> ex.getReason() == Reason.CLOSED);
	}

	@Test
	void releasesGrantedLockAfterErrorOfCaller() {
		this.cluster.time().simulateVirtualThreads(() -> {
			throw new StackOverflowError();
		});
		assertThatExceptionOfType(StackOverflowError.class).isThrownBy(() -> this.redlock.acquire("a"));
		this.cluster.time().advance(TTL);
		assertThat(this.cluster.holding("a")).isZero();
		then(this.observer).should().notAcquired(any(), any(), any(), any());
	}

}
