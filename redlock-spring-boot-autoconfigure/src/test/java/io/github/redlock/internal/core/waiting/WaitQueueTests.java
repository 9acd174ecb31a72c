/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Tests how callers of the same client wait in a local queue and hand off the lock to
 * each other.
 */
class WaitQueueTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final Duration LATENCY = Duration.ofMillis(5);

	private static final LockOptions EXTENDED = LockOptions.builder()
		.autoExtend(true)
		.waitTime(Duration.ofSeconds(30))
		.build();

	private static final LockOptions PLAIN = LockOptions.builder().waitTime(Duration.ofSeconds(30)).build();

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

	private final DefaultRedlock redlock = this.cluster.client((builder) -> builder.listener(this.recorder));

	private CompletableFuture<LockHandle> acquire(LockOptions options) {
		return acquire(TTL, options);
	}

	private CompletableFuture<LockHandle> acquire(Duration ttl, LockOptions options) {
		CompletableFuture<LockHandle> acquisition = this.redlock.acquireAsync(List.of("a"), options.withTtl(ttl));
		advance(Duration.ofMillis(1));
		return acquisition;
	}

	private void advance(Duration time) {
		this.cluster.time().advance(time);
	}

	private LockHandle acquired(CompletableFuture<LockHandle> acquisition) {
		assertThat(acquisition).isDone();
		return acquisition.join();
	}

	private void release(LockHandle lock) {
		CompletableFuture<Boolean> released = lock.releaseAsync();
		advance(LATENCY.multipliedBy(4));
		assertThat(released).isCompletedWithValue(true);
	}

	/**
	 * Run the release script on behalf of another client. The script releases the lock
	 * and notifies the next waiter.
	 */
	private void releaseForeignLock() {
		LockRequest request = new LockRequest(List.of("a"), "other-client", TTL, LockRequest.NO_TOKEN);
		this.cluster.nodes().forEach((node) -> Votes.ask(node, LockCommand.RELEASE, request));
	}

	private void addLatency() {
		this.cluster.nodes().forEach((node) -> node.latency(LATENCY, LATENCY));
	}

	@Test
	void handsOffLockInArrivalOrderWithoutContactingNodes() {
		LockHandle first = acquired(acquire(EXTENDED));
		LockHandle second = assertHandoffsInOrder(first,
				List.of(acquire(EXTENDED), acquire(EXTENDED), acquire(EXTENDED)))
			.get(0);
		assertThat(second.isValid()).isFalse();
		assertThat(this.recorder.events("acquired")).hasSize(4);
		assertThat(this.recorder.events("released")).containsOnly("released [a] true").hasSize(4);
		assertThat(this.recorder.events("lost")).isEmpty();
	}

	/**
	 * Release the lock of each holder in turn, and verify that only the next waiter
	 * acquires it.
	 */
	private List<LockHandle> assertHandoffsInOrder(LockHandle first, List<CompletableFuture<LockHandle>> waiting) {
		// A handoff needs a reserved fencing token, and only a caller that had to wait
		// reserves additional tokens. The second holder is therefore the first that can
		// hand off the lock.
		release(first);
		List<LockHandle> holders = new ArrayList<>();
		LockHandle holder = acquired(waiting.get(0));
		this.cluster.clearLogs();
		for (CompletableFuture<LockHandle> next : waiting.subList(1, waiting.size())) {
			assertThat(holder.isValid()).isTrue();
			assertThat(next).isNotDone();
			holders.add(holder);
			holder.releaseAsync();
			assertThat(holder.isValid()).isFalse();
			advance(Duration.ofMillis(1));
			LockHandle following = acquired(next);
			assertThat(following.isValid()).isTrue();
			assertThat(following.value()).isEqualTo(holder.value());
			assertThat(following.fencingToken()).isGreaterThan(holder.fencingToken());
			holder = following;
		}
		assertThat(this.cluster.nodes()).allSatisfy((node) -> assertThat(node.log()).isEmpty());
		holders.add(holder);
		release(holder);
		assertThat(this.cluster.holding("a")).isZero();
		return holders;
	}

	@Test
	void doesNotHandOffLockWithoutAutoExtension() {
		LockHandle first = acquired(acquire(PLAIN));
		CompletableFuture<LockHandle> second = acquire(PLAIN);
		this.cluster.clearLogs();
		addLatency();
		CompletableFuture<Boolean> released = first.releaseAsync();
		assertThat(first.isValid()).isFalse();
		advance(LATENCY.multipliedBy(4));
		assertThat(released).isCompletedWithValue(true);
		LockHandle next = acquired(second);
		assertThat(next.value()).isNotEqualTo(first.value());
		assertThat(next.fencingToken()).isGreaterThan(first.fencingToken());
		assertThat(this.cluster.nodes())
			.allSatisfy((node) -> assertThat(node.log()).containsExactly("release [a]", "acquire [a]"));
		release(next);
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void doesNotHandOffLockToWaiterWithDifferentTtl() {
		LockHandle first = acquired(acquire(EXTENDED));
		CompletableFuture<LockHandle> second = acquire(TTL.multipliedBy(2), EXTENDED);
		release(first);
		assertThat(acquired(second).ttl()).isEqualTo(TTL.multipliedBy(2));
		assertThat(this.cluster.node(0).log()).contains("release [a]");
	}

	@ParameterizedTest
	@CsvSource({ "9, 0.01, true, true", "18, 0.01, true, false", "9, 0.1, true, false", "9, 0.01, false, false" })
	void handsOffContendedLockOnlyToWaiterWithSameSettings(int ttl, double drift, boolean renewed, boolean handedOff) {
		LockHandle first = acquired(acquire(EXTENDED));
		CompletableFuture<LockHandle> second = acquire(EXTENDED);
		CompletableFuture<LockHandle> third = acquire(Duration.ofSeconds(ttl),
				PLAIN.toBuilder().driftFactor(drift).autoExtend(renewed).build());
		release(first);
		release(acquired(second));
		assertThat(acquired(third).value().equals(acquired(second).value())).isEqualTo(handedOff);
	}

	@Test
	void nextWaiterAcquiresAfterLostLockIsReleased() {
		LockHandle first = acquired(acquire(PLAIN));
		CompletableFuture<LockHandle> second = acquire(PLAIN);
		// Delete the key on a quorum of nodes. The lock is then lost, and the next
		// waiter must acquire a new lock.
		this.cluster.node(0).wipe();
		this.cluster.node(1).wipe();
		CompletableFuture<Boolean> released = first.releaseAsync();
		advance(Duration.ofMillis(1));
		assertThat(released).as("result of releasing a lost lock").isCompletedWithValue(false);
		assertThat(this.recorder.events("lost")).hasSize(1);
		LockHandle next = acquired(second);
		assertThat(this.cluster.holding("a", next.value())).isEqualTo(3);
		release(next);
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void limitsConsecutiveHandoffsSoOtherClientsCanAcquire() {
		List<CompletableFuture<LockHandle>> waiting = new ArrayList<>();
		LockHandle holder = acquired(acquire(EXTENDED));
		for (int i = 0; i < 2 * Handoff.MAX_HOLDERS; i++) {
			waiting.add(acquire(EXTENDED));
		}
		int released = 0;
		for (CompletableFuture<LockHandle> next : waiting) {
			this.cluster.clearLogs();
			holder.releaseAsync();
			advance(Duration.ofMillis(1));
			holder = acquired(next);
			released += this.cluster.node(0).log().contains("release [a]") ? 1 : 0;
		}
		assertThat(released).isEqualTo(2);
	}

	@Test
	void handoffCountLimitAppliesOnlyAfterMinimumDuration() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
		List<CompletableFuture<LockHandle>> waiting = new ArrayList<>();
		for (int i = 0; i < 3 * Handoff.MAX_HOLDERS; i++) {
			waiting.add(acquire(EXTENDED));
		}
		releaseForeignLock();
		advance(Duration.ZERO);
		this.cluster.clearLogs();
		for (CompletableFuture<LockHandle> next : waiting.subList(0, waiting.size() - 1)) {
			acquired(next).releaseAsync();
			advance(Duration.ZERO);
		}
		assertThat(this.cluster.node(0).log()).isEmpty();
		advance(Duration.ofNanos(Handoff.MIN_NANOS));
		acquire(EXTENDED);
		release(acquired(waiting.get(waiting.size() - 1)));
		assertThat(this.cluster.node(0).log()).contains("release [a]");
	}

	@Test
	void waiterDoesNotContactNodesWhileLockIsHeldLocally() {
		LockHandle first = acquired(acquire(EXTENDED));
		CompletableFuture<LockHandle> second = acquire(EXTENDED);
		release(first);
		this.cluster.clearLogs();
		CompletableFuture<LockHandle> third = acquire(EXTENDED);
		acquired(second).releaseAsync();
		advance(Duration.ofMillis(1));
		assertThat(acquired(third).isValid()).isTrue();
		assertThat(this.cluster.nodes()).allSatisfy((node) -> assertThat(node.log()).isEmpty());
	}

	@Test
	void waiterRetriesImmediatelyWhenLocalHolderLosesLock() {
		Duration ttl = Duration.ofMillis(800);
		LockOptions slowRetries = PLAIN.toBuilder()
			.retryDelay(Duration.ofSeconds(20))
			.retryJitter(Duration.ZERO)
			.build();
		LockHandle first = acquired(acquire(ttl, PLAIN));
		CompletableFuture<LockHandle> second = acquire(ttl, PLAIN);
		release(first);
		CompletableFuture<LockHandle> third = acquire(slowRetries);
		advance(ttl);
		assertThat(acquired(second).isValid()).isFalse();
		assertThat(acquired(third).isValid()).isTrue();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 2 })
	void waiterAcquiresFreeLockWhenOneNodeHangs(int hanging) {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofMinutes(5)));
		CompletableFuture<LockHandle> waiting = acquire(PLAIN);
		advance(Duration.ofSeconds(20));
		this.cluster.node(hanging).freeze();
		this.cluster.nodes().forEach((node) -> node.delete("a"));
		advance(Duration.ofMillis(500).plus(FakeCluster.COMMAND_TIMEOUT));
		assertThat(waiting).isCompleted();
	}

	/**
	 * A stale key can remain on a node if the previous holder could not reach that node
	 * or crashed during the release.
	 */
	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 2 })
	void waiterAcquiresFreeLockWhenOneNodeRetainsStaleKey(int staleNode) {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofMinutes(5)));
		CompletableFuture<LockHandle> waiting = acquire(PLAIN);
		advance(Duration.ofSeconds(20));
		this.cluster.nodes()
			.stream()
			.filter((node) -> node != this.cluster.node(staleNode))
			.forEach((node) -> node.delete("a"));
		advance(Duration.ofMillis(601));
		assertThat(waiting).isCompleted();
	}

	@Test
	void waiterAcquiresAfterRetryDelayWithoutReleaseNotification() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofMinutes(5)));
		CompletableFuture<LockHandle> waiting = acquire(PLAIN);
		advance(Duration.ofSeconds(20));
		this.cluster.nodes().forEach((node) -> node.delete("a"));
		advance(Duration.ofMillis(301));
		assertThat(waiting).isCompleted();
	}

	@Test
	void waiterAcquiresWhenTtlOfCrashedHolderExpires() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofSeconds(8)));
		CompletableFuture<LockHandle> waiting = acquire(PLAIN);
		advance(Duration.ofMillis(7990));
		assertThat(waiting).isNotDone();
		advance(Duration.ofMillis(20));
		assertThat(waiting).isCompleted();
	}

	@Test
	void queuedWaitersDoNotContactNodes() {
		acquired(acquire(PLAIN));
		acquire(PLAIN);
		this.cluster.clearLogs();
		acquire(PLAIN);
		acquire(PLAIN);
		assertThat(this.cluster.nodes()).allSatisfy((node) -> assertThat(node.log()).isEmpty());
	}

	@Test
	void queuedWaiterTimesOutWithoutContactingNodes() {
		acquired(acquire(EXTENDED));
		acquire(PLAIN);
		LockOptions shortWait = LockOptions.builder().waitTime(Duration.ofMillis(700)).build();
		CompletableFuture<LockHandle> third = acquire(shortWait);
		advance(Duration.ofMillis(698));
		assertThat(third).isNotDone();
		advance(Duration.ofMillis(5));
		assertThat(third).isCompletedExceptionally();
		LockNotAcquiredException error = (LockNotAcquiredException) catchThrowable(third::join).getCause();
		assertThat(error.getReason()).isEqualTo(Reason.HELD);
		assertThat(error).hasMessageContaining("ahead in the queue");
		assertThat(error.getAttempts()).isEmpty();
	}

	@Test
	void queuedWaiterReportsNoQuorumWhenTimingOutDuringOutage() {
		acquired(acquire(EXTENDED));
		acquire(PLAIN);
		CompletableFuture<LockHandle> third = acquire(LockOptions.builder().waitTime(Duration.ofSeconds(2)).build());
		this.cluster.node(0).refuse(true);
		this.cluster.node(1).refuse(true);
		advance(Duration.ofMillis(2005));
		LockNotAcquiredException error = (LockNotAcquiredException) catchThrowable(third::join).getCause();
		assertThat(error.getReason()).isEqualTo(Reason.NO_QUORUM);
	}

	@Test
	void retrySettingsLimitQueueTimeWhenWaitTimeIsNotSet() {
		acquired(acquire(EXTENDED));
		acquire(PLAIN);
		// The default options allow three retries, each after 200ms plus up to 100ms of
		// jitter, so the caller waits for at most 900ms.
		CompletableFuture<LockHandle> third = acquire(LockOptions.defaults());
		advance(Duration.ofMillis(890));
		assertThat(third).isNotDone();
		advance(Duration.ofMillis(20));
		assertThat(third).isCompletedExceptionally();
	}

	@Test
	void skipsCancelledWaiter() {
		LockHandle first = acquired(acquire(EXTENDED));
		CompletableFuture<LockHandle> second = acquire(EXTENDED);
		CompletableFuture<LockHandle> third = acquire(EXTENDED);
		second.cancel(true);
		advance(Duration.ofMillis(1));
		release(first);
		release(acquired(third));
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void nextWaiterTakesOverWhenFirstWaiterIsCancelled() {
		// While another client holds the lock, only the first waiter in the local queue
		// polls the nodes.
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofSeconds(5)));
		CompletableFuture<LockHandle> first = acquire(PLAIN);
		CompletableFuture<LockHandle> second = acquire(PLAIN);
		first.cancel(true);
		advance(Duration.ofSeconds(6));
		assertThat(acquired(second).isValid()).isTrue();
	}

	/** Acquire a lock and hold it beyond the time limit for handoffs. */
	private LockHandle holdBeyondHandoffLimit() {
		LockHandle held = acquired(acquire(PLAIN));
		advance(Duration.ofNanos(Handoff.MAX_NANOS));
		return held;
	}

	@Test
	void hungNodeDoesNotDelayNextLocalWaiter() {
		LockHandle held = holdBeyondHandoffLimit();
		CompletableFuture<LockHandle> waiting = acquire(PLAIN.toBuilder().retryDelay(Duration.ofSeconds(20)).build());
		this.cluster.node(2).freeze();
		held.releaseAsync();
		advance(Duration.ofMillis(5));
		assertThat(acquired(waiting).isValid()).isTrue();
	}

	@Test
	void notificationForTimedOutWaiterWakesNextWaiter() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
		LockOptions slowRetries = PLAIN.toBuilder().retryDelay(Duration.ofSeconds(20)).build();
		CompletableFuture<LockHandle> first = acquire(slowRetries.toBuilder().waitTime(Duration.ofSeconds(1)).build());
		CompletableFuture<LockHandle> second = acquire(slowRetries);
		this.cluster.nodes().forEach((node) -> node.latency(LATENCY, LATENCY));
		advance(Duration.ofSeconds(1).plus(LATENCY));
		// At this point, the nodes have rejected the first waiter's last attempt, but
		// their responses are still in flight.
		releaseForeignLock();
		advance(LATENCY.multipliedBy(8));
		assertThat(first).isCompletedExceptionally();
		assertThat(acquired(second).isValid()).isTrue();
	}

	@Test
	void notificationPassesToNextWaiterWhenNotifiedWaitersAreCancelled() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
		LockOptions slowRetries = PLAIN.toBuilder().retryDelay(Duration.ofSeconds(20)).build();
		List<CompletableFuture<LockHandle>> waiting = List.of(acquire(slowRetries), acquire(slowRetries),
				acquire(slowRetries));
		this.cluster.nodes().forEach((node) -> node.latency(LATENCY, LATENCY));
		releaseForeignLock();
		// Cancel the first waiter while its request is in flight. That cancellation
		// wakes the second waiter. Then cancel the second waiter as well.
		waiting.get(0).cancel(false);
		waiting.get(1).cancel(false);
		advance(LATENCY.multipliedBy(8));
		assertThat(acquired(waiting.get(2)).isValid()).isTrue();
	}

	@Test
	void cancellingWaiterDuringReleaseWakesNextWaiter() {
		LockHandle held = acquired(acquire(PLAIN));
		LockOptions slowRetries = PLAIN.toBuilder().retryDelay(Duration.ofSeconds(20)).build();
		CompletableFuture<LockHandle> second = acquire(slowRetries);
		CompletableFuture<LockHandle> third = acquire(slowRetries);
		addLatency();
		held.releaseAsync();
		second.cancel(true);
		advance(LATENCY.multipliedBy(8));
		assertThat(acquired(third).isValid()).isTrue();
		release(acquired(third));
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void unconfirmedReleaseDoesNotProlongWait() {
		LockHandle held = acquired(acquire(PLAIN));
		CompletableFuture<LockHandle> waiting = acquire(PLAIN.toBuilder().waitTime(Duration.ofMillis(50)).build());
		this.cluster.nodes().forEach(FakeLockNode::freeze);
		held.releaseAsync();
		// Advance time by enough to cover the caller's wait time and one attempt that
		// times out.
		advance(FakeCluster.COMMAND_TIMEOUT.plusMillis(100));
		assertThat(waiting).isCompletedExceptionally();
	}

	@Test
	void errorWhileSendingToOneNodeLosesOnlyThatVote() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
		CompletableFuture<LockHandle> waiting = acquire(PLAIN);
		this.cluster.node(1).throwOnNextAcquire(new StackOverflowError("simulated failure"));
		releaseForeignLock();
		advance(Duration.ofMillis(1));
		assertThat(acquired(waiting).isValid()).isTrue();
		assertThat(this.cluster.holding("a")).isEqualTo(2);
	}

	@Test
	void waiterRespectsMinimumHoldTimeOfPreviousHolder() {
		LockHandle first = acquired(acquire(EXTENDED.toBuilder().holdAtLeast(Duration.ofSeconds(3)).build()));
		CompletableFuture<LockHandle> second = acquire(EXTENDED);
		release(first);
		advance(Duration.ofMillis(2900));
		assertThat(second).isNotDone();
		advance(Duration.ofMillis(500));
		assertThat(second).isDone();
	}

	@Test
	void maximumHoldTimeRestartsForEachHolder() {
		LockOptions bounded = EXTENDED.toBuilder().maxHold(Duration.ofMillis(500)).build();
		LockHandle first = acquired(acquire(bounded));
		CompletableFuture<LockHandle> second = acquire(bounded);
		advance(Duration.ofMillis(50));
		release(first);
		LockHandle next = acquired(second);
		assertThat(next.remainingValidity()).isBetween(Duration.ofMillis(400), Duration.ofMillis(500));
		advance(Duration.ofMillis(500));
		assertThat(next.isValid()).isFalse();
	}

	@Test
	void tryAcquireDoesNotJoinQueue() {
		LockHandle first = acquired(acquire(EXTENDED));
		acquire(EXTENDED);
		assertThat(this.redlock.tryAcquire("a")).isEmpty();
		assertThat(first.isValid()).isTrue();
	}

	@Test
	void closeFailsAllQueuedWaiters() {
		acquired(acquire(EXTENDED));
		CompletableFuture<LockHandle> second = acquire(EXTENDED);
		CompletableFuture<LockHandle> third = acquire(EXTENDED);
		this.redlock.close();
		advance(Duration.ofMillis(1));
		assertThat(List.of(second, third))
			.allSatisfy((acquisition) -> assertThat(acquisition).isCompletedExceptionally());
		advance(Duration.ofSeconds(2));
		assertThat(this.cluster.time().scheduled()).isZero();
	}

	@Test
	void waiterAcquiresSameResourcesListedInDifferentOrder() {
		LockHandle first = this.redlock.acquire(List.of("a", "b"), EXTENDED.withTtl(TTL));
		CompletableFuture<LockHandle> second = this.redlock.acquireAsync(List.of("b", "a"), EXTENDED.withTtl(TTL));
		advance(Duration.ofMillis(1));
		release(first);
		assertThat(acquired(second).isValid()).isTrue();
		CompletableFuture<LockHandle> third = this.redlock.acquireAsync(List.of("a", "b"), EXTENDED.withTtl(TTL));
		release(acquired(second));
		assertThat(acquired(third).value()).as("handed-off lock value").isEqualTo(acquired(second).value());
		assertThat(acquired(third).resources()).containsExactly("a", "b");
	}

	@Test
	void fencingTokensIncreaseAcrossHandoffs() {
		List<Long> tokens = new ArrayList<>();
		LockHandle holder = acquired(acquire(EXTENDED));
		for (int i = 0; i < 50; i++) {
			CompletableFuture<LockHandle> next = acquire(EXTENDED);
			tokens.add(holder.fencingToken());
			holder.releaseAsync();
			advance(Duration.ofMillis(1));
			holder = acquired(next);
		}
		assertThat(tokens).doesNotHaveDuplicates().isSorted();
	}

}
