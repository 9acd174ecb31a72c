/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for callers that wait for a permit long enough to skip polls. */
class WaitingForPermitTests {

	private static final int PERMITS = 20;

	private static final LockOptions PERMIT = LockOptions.builder()
		.permits(PERMITS)
		.waitTime(Duration.ofMinutes(1))
		.autoExtend(true)
		.build();

	private final FakeCluster cluster = new FakeCluster(1);

	private final FakeLockNode node = this.cluster.node(0).latency(Duration.ofMillis(1), Duration.ofMillis(1));

	private final Redlock holding = this.cluster.client();

	private final List<Redlock> waiting = List.of(this.cluster.client(), this.cluster.client());

	@Test
	void mostPollsAreSkippedWhileSemaphoreIsExhausted() {
		exhaust();
		waiters(PERMITS, 1, PERMIT);
		this.cluster.clearLogs();
		advance(4000);
		assertThat(this.node.log()).as("of 400 polls").hasSizeLessThan(120);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void waitersAreServedInOrderOfArrival(boolean notified) {
		if (!notified) {
			this.node.loseNotifications();
		}
		List<LockHandle> holders = exhaust();
		List<CompletableFuture<LockHandle>> waiters = waiters(2 * PERMITS, 2, PERMIT);
		for (int served = 4; served <= PERMITS; served += 4) {
			holders.subList(served - 4, served).forEach(LockHandle::close);
			advance(notified ? 20 : 420);
			assertThat(waiters.subList(0, served)).allSatisfy((call) -> assertThat(call).isCompleted());
			assertThat(waiters.subList(served, 2 * PERMITS)).noneMatch(CompletableFuture::isDone);
			advance(1000);
		}
	}

	/** These permits become free without a release. */
	@ParameterizedTest
	@CsvSource({ "1,true", "2,true", "1,false" })
	void permitIsUsedAsSoonAsItsMinimumHoldHasEnded(int instances, boolean notified) {
		if (!notified) {
			this.node.loseNotifications();
		}
		LockOptions limited = PERMIT.toBuilder().holdAtLeast(Duration.ofSeconds(4)).build();
		List<Long> expiries = new ArrayList<>();
		for (int i = 0; i < PERMITS; i++) {
			expiries.add(millis() + 4000);
			this.holding.acquire("a", limited).release();
			advance(30);
		}
		List<Long> grants = new ArrayList<>();
		for (CompletableFuture<LockHandle> call : waiters(PERMITS, instances, limited)) {
			var _ = call.thenRun(() -> grants.add(millis()));
		}
		advance((int) (expiries.get(0) - millis()));
		this.cluster.clearLogs();
		advance(800);
		assertThat(grants).hasSize(PERMITS);
		assertThat(IntStream.range(0, PERMITS).mapToObj((i) -> grants.get(i) - expiries.get(i)))
			.allSatisfy((delay) -> assertThat(delay).isBetween(0L, 15L));
		assertThat(this.node.log()).as("only one waiter of each instance polls at an expiry")
			.hasSizeLessThan(7 * PERMITS);
	}

	@ParameterizedTest
	@CsvSource({ "900,600", "2000,3600" })
	void entryOutlivesCrashForAsLongAsThatOfReader(int waitedMillis, int lifetimeMillis) {
		exhaust();
		CompletableFuture<LockHandle> waiter = this.waiting.get(0).acquireAsync("a", PERMIT);
		advance(waitedMillis);
		assertThat(waiter).isNotDone();
		this.node.loseRequests(true);
		advance(lifetimeMillis - 310);
		assertThat(this.node.hasQueue("a")).isTrue();
		advance(320);
		assertThat(this.node.hasQueue("a")).isFalse();
	}

	@Test
	void eachWaiterFailsFastDuringOutage() {
		exhaust();
		List<CompletableFuture<LockHandle>> waiters = waiters(PERMITS, 1,
				PERMIT.toBuilder().failFastAfter(Duration.ofSeconds(1)).build());
		this.node.refuse(true);
		advance(1800);
		assertThat(waiters).allMatch(CompletableFuture::isCompletedExceptionally);
	}

	private List<LockHandle> exhaust() {
		return Stream.generate(() -> this.holding.acquire("a", PERMIT)).limit(PERMITS).toList();
	}

	/** Start callers in the instances in turn, and let them wait for two seconds. */
	private List<CompletableFuture<LockHandle>> waiters(int count, int instances, LockOptions options) {
		List<CompletableFuture<LockHandle>> calls = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			calls.add(this.waiting.get(i % instances).acquireAsync("a", options));
			advance(5);
		}
		advance(2000);
		return calls;
	}

	private long millis() {
		return this.cluster.time().elapsed().toMillis();
	}

	private void advance(int millis) {
		this.cluster.time().advance(Duration.ofMillis(millis));
	}

}
