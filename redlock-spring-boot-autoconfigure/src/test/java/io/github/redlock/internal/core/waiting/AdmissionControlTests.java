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

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link AdmissionControl}, which limits in-flight requests during bursts. */
class AdmissionControlTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final Duration LATENCY = Duration.ofMillis(5);

	private static final int BURST_SIZE = AdmissionControl.MAX_PENDING_REQUESTS * 5 / 2;

	private final FakeCluster cluster = new FakeCluster(3);

	private final DefaultRedlock redlock = this.cluster.client();

	private CompletableFuture<LockHandle> acquire(String resource) {
		LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(5)).autoExtend(false).build();
		return this.redlock.acquireAsync(List.of(resource), options.withTtl(TTL));
	}

	private List<CompletableFuture<LockHandle>> startBurst() {
		this.cluster.nodes().forEach((node) -> node.latency(LATENCY, LATENCY));
		List<CompletableFuture<LockHandle>> burst = new ArrayList<>();
		for (int i = 0; i < BURST_SIZE; i++) {
			burst.add(acquire("a" + i));
		}
		return burst;
	}

	private void advance(Duration time) {
		this.cluster.time().advance(time);
	}

	@Test
	void limitsInFlightAcquisitionsAndSendsQueuedAcquisitionsInOrder() {
		List<CompletableFuture<LockHandle>> burst = startBurst();
		CompletableFuture<LockHandle> late = acquire("late");
		this.cluster.clearLogs();
		advance(LATENCY);
		assertThat(this.cluster.node(0).log()).hasSize(AdmissionControl.MAX_PENDING_REQUESTS);
		advance(Duration.ofSeconds(1));
		assertThat(burst).allMatch(CompletableFuture::isDone).allMatch((lock) -> lock.join().isValid());
		assertThat(late).isDone();
		assertThat(this.cluster.node(0).log()).as("requests in arrival order").endsWith("acquire [late]");
	}

	/** Start calls, each of which counts as 100 small ones. */
	private List<CompletableFuture<LockHandle>> startLargeBurst(int calls) {
		String padding = "x".repeat(64_000);
		return IntStream.range(0, calls)
			.mapToObj((call) -> this.redlock.acquireAsync(
					IntStream.range(0, 16).mapToObj((i) -> call + ":" + i + padding).toList(), LockOptions.defaults()))
			.toList();
	}

	@Test
	void largeAcquisitionsWaitWithoutDelayingSmallOnes() {
		this.cluster.nodes().forEach((node) -> node.latency(LATENCY, LATENCY));
		List<CompletableFuture<LockHandle>> burst = startLargeBurst(30);
		CompletableFuture<LockHandle> small = acquire("small");
		this.cluster.clearLogs();
		advance(LATENCY);
		assertThat(this.cluster.node(0).log()).hasSize(11).endsWith("acquire [small]");
		advance(LATENCY);
		assertThat(small).isCompleted();
		advance(Duration.ofMillis(50));
		assertThat(burst).allMatch((lock) -> lock.isDone() && lock.join().isValid());
	}

	@Test
	@Tag("long")
	void largeAcquisitionThatGetsNoTurnNamesOverload() {
		Duration slow = FakeCluster.COMMAND_TIMEOUT.dividedBy(3);
		this.cluster.nodes().forEach((node) -> node.latency(slow, slow));
		List<CompletableFuture<LockHandle>> burst = startLargeBurst(100);
		advance(Duration.ofSeconds(13));
		assertThat(burst.subList(0, 80)).allMatch((lock) -> lock.isDone() && lock.join().isValid());
		assertThat(burst.get(99)).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("overloaded");
	}

	@Test
	void releaseIsNotDelayedByQueuedAcquisitions() {
		CompletableFuture<LockHandle> holder = acquire("held");
		advance(Duration.ofMillis(1));
		LockHandle lock = holder.join();
		startBurst();
		CompletableFuture<Boolean> released = lock.releaseAsync();
		advance(LATENCY);
		assertThat(this.cluster.node(0).log()).endsWith("release [held]");
		advance(LATENCY);
		assertThat(released).isCompletedWithValue(true);
	}

	@Test
	void acquisitionCancelledBeforeAdmissionIsNotSent() {
		List<CompletableFuture<LockHandle>> burst = startBurst();
		burst.get(BURST_SIZE - 1).cancel(true);
		advance(Duration.ofSeconds(1));
		assertThat(this.cluster.node(0).log()).doesNotContain("acquire [a" + (BURST_SIZE - 1) + "]")
			.contains("acquire [a" + (BURST_SIZE - 2) + "]");
	}

	@Test
	void limitAppliesToRemainingNodesWhenOneIsUnavailable() {
		this.cluster.node(0).refuse(true);
		acquire("before");
		advance(Duration.ofMillis(1));
		this.cluster.node(2).latency(LATENCY, LATENCY);
		this.cluster.clearLogs();
		for (int i = 0; i < BURST_SIZE; i++) {
			acquire("a" + i);
			advance(Duration.ofNanos(1));
		}
		advance(LATENCY);
		assertThat(this.cluster.node(2).log()).hasSize(AdmissionControl.MAX_PENDING_REQUESTS);
	}

	@Test
	void hungNodeDoesNotDelayAdmission() {
		this.cluster.node(1).freeze();
		List<CompletableFuture<LockHandle>> burst = new ArrayList<>();
		for (int i = 0; i < BURST_SIZE; i++) {
			burst.add(acquire("a" + i));
			advance(Duration.ofNanos(1));
		}
		assertThat(burst).allMatch(CompletableFuture::isDone);
	}

	@Tag("long")
	@Test
	void queuedAcquisitionsFailWhenAllNodesHang() {
		this.cluster.nodes().forEach((node) -> node.freeze());
		List<CompletableFuture<LockHandle>> burst = startBurst();
		advance(Duration.ofSeconds(6));
		assertThat(burst).allMatch(CompletableFuture::isCompletedExceptionally);
	}

	@Test
	void closeCancelsTimersOfQueuedAcquisitions() {
		startBurst();
		this.redlock.close();
		advance(Duration.ofSeconds(1));
		assertThat(this.cluster.time().scheduled()).isZero();
	}

	@Test
	@Tag("long")
	void waveOfExtensionsDoesNotHoldBackNewLock() {
		LockOptions extended = LockOptions.builder().autoExtend(true).build();
		List<LockHandle> locks = IntStream.range(0, BURST_SIZE)
			.mapToObj((i) -> this.redlock.acquire("a" + i, extended.withTtl(TTL)))
			.toList();
		this.cluster.nodes().forEach((node) -> node.latency(LATENCY, LATENCY));
		this.cluster.clearLogs();
		advance(TTL.dividedBy(3).plus(LATENCY));
		assertThat(this.cluster.node(0).log()).hasSize(BURST_SIZE);
		CompletableFuture<?> late = this.redlock.tryAcquireAsync("late", LockOptions.defaults().withTtl(TTL));
		advance(LATENCY.multipliedBy(2));
		assertThat(late).isCompleted();
		advance(Duration.ofMillis(200));
		assertThat(locks).allMatch((lock) -> lock.remainingValidity().compareTo(TTL.minusSeconds(1)) > 0);
	}

	@Test
	void queuedAcquisitionFailsWhenItsWaitTimeElapses() {
		startBurst();
		this.cluster.nodes().forEach((node) -> node.connecting(true).freeze());
		CompletableFuture<?> late = this.redlock.tryAcquireAsync("late", LockOptions.defaults().withTtl(TTL));
		advance(FakeCluster.COMMAND_TIMEOUT);
		assertThat(late).isCompletedExceptionally();
	}

}
