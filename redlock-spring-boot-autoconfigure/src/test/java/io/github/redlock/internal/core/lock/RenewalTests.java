/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.event.LockExtendedEvent;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.Votes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests manual lock extension, automatic lock extension, and the detection of lost locks.
 */
class RenewalTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	/**
	 * The validity of a new lock, which is its TTL minus the clock drift allowance (1% +
	 * 2ms).
	 */
	private static final Duration VALIDITY = Duration.ofMillis(9000 - 90 - 2);

	private static final LockOptions AUTO = LockOptions.builder().autoExtend(true).build();

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

	private final DefaultRedlock redlock = this.cluster.client((builder) -> builder.listener(this.recorder));

	@AfterEach
	void clearInterrupt() {
		Thread.interrupted();
	}

	private static Duration ms(long millis) {
		return Duration.ofMillis(millis);
	}

	private void advance(Duration duration) {
		this.cluster.time().advance(duration);
	}

	@Test
	void validityRestartsWhenExtensionIsSent() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(4000));
		this.cluster.nodes().forEach((node) -> node.latency(ms(20), ms(30)));
		assertThat(lock.extend()).isSameAs(lock);
		assertThat(lock.remainingValidity()).isEqualTo(VALIDITY.minusMillis(50));
	}

	@Test
	void extendKeepsLockValueAndFencingToken() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		String value = lock.value();
		long token = lock.fencingToken();
		advance(ms(4000));
		lock.extend();
		advance(Duration.ZERO);
		assertThat(lock.value()).isEqualTo(value);
		assertThat(lock.fencingToken()).isEqualTo(token);
		assertThat(this.cluster.holding("a", value)).isEqualTo(3);
		assertThat(this.cluster.node(0).fencingCounterOf("a")).isEqualTo(token);
	}

	@Test
	void extensionNeedsAQuorum() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(1));
		this.cluster.node(0).wipe();
		lock.extend();
		assertThat(lock.isValid()).isTrue();
		advance(ms(1));
		this.cluster.node(0).wipe();
		this.cluster.node(1).wipe();
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::extend).withMessageContaining("[a]");
		assertThat(lock.isValid()).isFalse();
		advance(ms(1));
		assertThat(this.cluster.holding("a")).as("remaining keys of the lost lock").isZero();
	}

	/**
	 * Every node grants the extension, but the responses arrive only after the lock's
	 * validity has ended.
	 */
	@Test
	void lockIsLostWhenExtensionIsConfirmedTooLate() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(VALIDITY.minusMillis(5));
		this.cluster.nodes().forEach((node) -> node.latency(ms(5), ms(0)));
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::extend);
		advance(ms(10));
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void rejectsExtensionAfterDeadline() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		this.cluster.time().pause(VALIDITY);
		this.cluster.clearLogs();
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::extend);
		advance(ms(1));
		assertThat(this.cluster.node(0).log()).containsExactly("release [a]");
	}

	/**
	 * Simulate a process pause while the responses to the extension request are in
	 * flight.
	 */
	@Test
	void extensionConfirmedAfterValidityEndsDoesNotReviveLock() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(8000));
		this.cluster.nodes().forEach((node) -> node.latency(ms(10), ms(10)));
		CompletableFuture<LockHandle> extension = lock.extendAsync(TTL);
		advance(ms(15));
		this.cluster.time().pause(ms(2000));
		advance(ms(1));
		assertThat(extension).isCompletedExceptionally();
		assertThat(lock.isValid()).isFalse();
		advance(ms(100));
		assertThat(this.recorder.events("lost")).hasSize(1);
		assertThat(this.cluster.holding("a")).isZero();
	}

	/**
	 * Simulate a process pause after the nodes' responses have arrived but before the
	 * client has counted them.
	 */
	@Test
	void votesCountedAfterDeadlineDoNotReviveLock() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		this.cluster.nodes().forEach(FakeLockNode::bufferReplies);
		CompletableFuture<LockHandle> extension = lock.extendAsync(TTL.multipliedBy(10));
		advance(Duration.ZERO);
		this.cluster.nodes().forEach(FakeLockNode::deliverBufferedReplies);
		this.cluster.time().pause(TTL);
		assertThat(lock.isValid()).isFalse();
		advance(Duration.ZERO);
		assertThat(lock.isValid()).isFalse();
		assertThat(extension).isCompletedExceptionally();
	}

	/** Simulate a process pause between a failed extension attempt and its retry. */
	@Test
	void doesNotRetryExtensionAfterDeadline() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(1));
		this.cluster.nodes().forEach((node) -> node.failWith(new IllegalStateException("BUSY")));
		lock.extendAsync(TTL);
		advance(Duration.ZERO);
		this.cluster.nodes().forEach((node) -> node.failWith(null));
		this.cluster.clearLogs();
		this.cluster.time().pause(TTL);
		advance(ms(1));
		assertThat(lock.isValid()).isFalse();
		assertThat(this.cluster.node(0).log()).doesNotContain("extend [a]");
	}

	@Test
	void lockStaysValidWhileFailedExtensionIsRetried() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(3000));
		this.cluster.node(0).failWith(new IllegalStateException("LOADING"));
		this.cluster.node(1).failWith(new IllegalStateException("LOADING"));
		CompletableFuture<LockHandle> extension = lock.extendAsync(TTL);
		advance(ms(2000));
		assertThat(extension).isNotDone();
		assertThat(lock.isValid()).isTrue();
		assertThat(lock.remainingValidity()).as("validity before the extension succeeds")
			.isEqualTo(VALIDITY.minusMillis(5000));
		this.cluster.node(0).failWith(null);
		advance(ms(1500));
		assertThat(extension).isCompletedWithValue(lock);
		assertThat(lock.remainingValidity()).isGreaterThan(VALIDITY.minusMillis(1500));
	}

	@Test
	void retriedExtensionKeepsItsTtlAndIsNotBlamedForLaterExpiry() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		this.cluster.nodes().forEach((node) -> node.refuse(true));
		this.cluster.time()
			.schedule(ms(100).toNanos(), () -> this.cluster.nodes().forEach((node) -> node.refuse(false)));
		assertThat(lock.extend(ms(20_000)).ttl()).hasSeconds(20);
		advance(ms(20_000));
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::ensureValid)
			.withMessageContaining("before it was released");
	}

	@Test
	void extensionSucceedsWhenOneNodeFails() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(1000));
		this.cluster.node(1).refuse(true);
		lock.extend();
		assertThat(lock.remainingValidity()).isEqualTo(VALIDITY);
	}

	@Test
	void extensionDoesNotModifyKeyOfAnotherClient() {
		LockHandle mine = this.redlock.acquire("a", TTL);
		for (FakeLockNode node : this.cluster.nodes()) {
			node.hold("a", "other-client", ms(5000));
		}
		assertThatExceptionOfType(LockLostException.class).isThrownBy(mine::extend);
		advance(ms(1));
		assertThat(this.cluster.holding("a", "other-client")).isEqualTo(3);
		assertThat(this.cluster.node(0).ttlOf("a")).isEqualTo(ms(4999));
	}

	@Test
	void lostLockIsNeverReacquired() {
		LockHandle lock = this.redlock.acquire("a", AUTO.withTtl(TTL));
		advance(ms(1));
		this.cluster.nodes().forEach(FakeLockNode::wipe);
		advance(ms(3000));
		assertThat(lock.isValid()).isFalse();
		this.cluster.clearLogs();
		advance(Duration.ofMinutes(1));
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(this.cluster.node(0).log()).isEmpty();
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::extend);
	}

	@Test
	void autoExtensionRecoversFromErrorsWithinValidity() {
		LockHandle lock = this.redlock.acquire("a", AUTO.withTtl(TTL));
		advance(ms(2900));
		this.cluster.nodes().forEach((node) -> node.failWith(new IllegalStateException("BUSY")));
		advance(ms(4000));
		this.cluster.nodes().forEach((node) -> node.failWith(null));
		advance(Duration.ofMinutes(1));
		assertThat(lock.isValid()).isTrue();
		assertThat(this.recorder.events("lost")).isEmpty();
		assertThat(this.recorder.events("nodeError")).hasSizeGreaterThan(6);
	}

	@Test
	void reportsLossOnceBeforeTtlExpires() {
		LockHandle lock = this.redlock.acquire("a", AUTO.withTtl(TTL));
		List<Duration> lostAt = new ArrayList<>();
		lock.lost().thenAccept((error) -> lostAt.add(this.cluster.time().elapsed()));
		advance(ms(3100));
		Duration validUntil = ms(3100).plus(lock.remainingValidity());
		assertThat(validUntil.minus(VALIDITY)).isBetween(ms(3000 - 3000 / 32), ms(3000));
		this.cluster.nodes().forEach((node) -> node.refuse(true));
		advance(Duration.ofMinutes(1));
		// The loss must be reported when the validity of the last successful extension
		// ends. The keys expire only after that point.
		assertThat(lostAt).containsExactly(validUntil);
		assertThat(this.recorder.events("lost")).containsExactly("lost [a]");
		assertThat(lock.isValid()).isFalse();
		assertThat(lock.remainingValidity()).isZero();
	}

	@Test
	void reportsLossWhenLockWithoutAutoExtensionExpires() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(VALIDITY.minusNanos(1));
		assertThat(lock.isValid()).isTrue();
		assertThat(this.recorder.events("lost")).isEmpty();
		advance(Duration.ofNanos(1));
		assertThat(lock.isValid()).isFalse();
		assertThat(this.recorder.events("lost")).containsExactly("lost [a]");
		assertThat(lock.release()).isFalse();
	}

	@Test
	void lockBecomesInvalidAtDeadlineEvenIfTimerHasNotRun() {
		LockHandle lock = this.redlock.acquire("a", AUTO.withTtl(TTL));
		this.cluster.time().pause(VALIDITY);
		assertThat(lock.isValid()).isFalse();
		assertThat(lock.remainingValidity()).isZero();
		advance(ms(1));
		assertThat(this.recorder.events("lost")).containsExactly("lost [a]");
		assertThat(this.recorder.events("extended")).isEmpty();
	}

	@Test
	void extendReplacesTtlAndRemainingValidity() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(1000));
		lock.extend(ms(3000));
		assertThat(lock.remainingValidity()).isEqualTo(ms(3000 - 30 - 2));
		assertThat(lock.ttl()).isEqualTo(ms(3000));
		lock.extend(ms(20_000));
		assertThat(lock.remainingValidity()).isEqualTo(ms(20_000 - 200 - 2));
		advance(Duration.ZERO);
		assertThat(this.cluster.node(0).ttlOf("a")).isEqualTo(ms(20_000));
	}

	/**
	 * A node must never shorten the TTL of a key. If a delayed 300ms extension could
	 * override a later 3s extension, the key would expire early. Another client could
	 * then acquire the lock while the holder still considers it valid.
	 */
	@Test
	void delayedExtensionDoesNotShortenKeyTtl() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		lock.extend(ms(3000));
		LockRequest late = new LockRequest(List.of("a"), lock.value(), ms(300), lock.fencingToken());
		this.cluster.nodes().forEach((node) -> Votes.ask(node, LockCommand.EXTEND, late));
		this.cluster.nodes().forEach((node) -> Votes.ask(node, LockCommand.ACQUIRE, late));
		advance(ms(400));
		assertThat(lock.isValid()).isTrue();
		assertThat(this.cluster.client().tryAcquire("a", LockOptions.defaults().withTtl(TTL))).isEmpty();
	}

	@Test
	void failedExtensionToShorterTtlDoesNotChangeValidity() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		Duration before = lock.remainingValidity();
		this.cluster.node(0).loseReplies(true);
		this.cluster.node(1).loseReplies(true);
		lock.extendAsync(ms(1000));
		advance(ms(100));
		assertThat(lock.remainingValidity()).isEqualTo(before.minus(ms(100)));
	}

	@Test
	void extensionUsesDriftFactorOfAcquisition() {
		LockOptions options = LockOptions.builder().driftFactor(0.2).build();
		LockHandle lock = this.redlock.acquire("a", options.withTtl(TTL));
		advance(ms(1000));
		lock.extend();
		assertThat(lock.remainingValidity()).isEqualTo(ms(9000 - 1800 - 2));
	}

	@Test
	void autoExtensionBeginsAfterAThirdOfTheTtl() {
		this.redlock.acquire("a", AUTO.withTtl(TTL));
		this.cluster.clearLogs();
		advance(ms(3000 - 3000 / 32));
		assertThat(this.cluster.node(0).log()).isEmpty();
		advance(ms(3000 / 32));
		assertThat(this.cluster.node(0).log()).containsExactly("extend [a]");
		advance(ms(3000));
		assertThat(this.cluster.node(0).log()).containsExactly("extend [a]", "extend [a]");
	}

	@Test
	void extensionsThatAreDueAtSimilarTimesAreSentTogether() {
		Set<Duration> sentAt = new HashSet<>();
		Redlock observed = this.cluster.client((builder) -> builder.listener((event) -> {
			if (event instanceof LockExtendedEvent) {
				sentAt.add(this.cluster.time().elapsed());
			}
		}));
		for (int i = 0; i < 50; i++) {
			observed.acquire("r" + i, AUTO.withTtl(TTL));
			advance(ms(1));
		}
		advance(ms(3000));
		assertThat(sentAt).hasSizeBetween(1, 2);
	}

	@Test
	void autoExtensionBeginsAfterConfiguredFractionOfTtl() {
		Redlock late = this.cluster.client((builder) -> builder.autoExtendAfter(0.5));
		late.acquire("a", AUTO.withTtl(TTL));
		this.cluster.clearLogs();
		advance(ms(4500 - 4500 / 32));
		assertThat(this.cluster.node(0).log()).isEmpty();
		advance(ms(4500 / 32));
		assertThat(this.cluster.node(0).log()).containsExactly("extend [a]");
	}

	@Test
	void autoExtensionKeepsLockWithMaximumDriftFactor() {
		Redlock drifting = this.cluster.client((builder) -> builder.autoExtendAfter(0.9));
		LockHandle lock = drifting.acquire("a",
				LockOptions.builder().ttl(TTL).autoExtend(true).driftFactor(LockOptions.MAX_DRIFT_FACTOR).build());
		advance(Duration.ofMinutes(5));
		assertThat(lock.isValid()).isTrue();
	}

	@Test
	void autoExtensionRetriesSeveralTimesBeforeLockExpires() {
		this.redlock.acquire("a", AUTO.withTtl(ms(600)));
		advance(ms(100));
		this.cluster.nodes().forEach((node) -> node.failWith(FailureReason.REJECTED, new IllegalStateException("no")));
		this.cluster.clearLogs();
		advance(ms(600));
		assertThat(this.cluster.node(0).log()).filteredOn((entry) -> entry.startsWith("extend"))
			.hasSizeGreaterThanOrEqualTo(4);
		assertThat(this.recorder.events("lost")).hasSize(1);
	}

	@Test
	void autoExtensionStopsAfterRelease() {
		LockHandle lock = this.redlock.acquire("a", AUTO.withTtl(TTL));
		advance(ms(3100));
		lock.release();
		this.cluster.clearLogs();
		advance(Duration.ofMinutes(1));
		assertThat(this.cluster.node(0).log()).isEmpty();
		assertThat(this.cluster.time().scheduled()).as("no timer is left").isZero();
	}

	@ParameterizedTest
	@ValueSource(longs = { 0, 1, 5, 9, 10, 11, 15, 20, 25 })
	void releaseDuringAnExtensionLeavesNoKey(long releaseAfterMillis) {
		this.cluster.node(0).latency(ms(10), ms(10));
		this.cluster.node(1).latency(ms(3), ms(12));
		LockHandle lock = this.redlock.acquire("a", AUTO.withTtl(TTL));
		advance(ms(3000).minus(this.cluster.time().elapsed()));
		CompletableFuture<LockHandle> extension = lock.extendAsync(TTL);
		advance(ms(releaseAfterMillis));
		CompletableFuture<Boolean> release = lock.releaseAsync();
		advance(ms(300));
		assertThat(release).isCompletedWithValue(true);
		assertThat(extension).isDone();
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(this.cluster.time().scheduled()).isZero();
	}

	@Test
	void concurrentExtensionsOfSameLockRunSequentially() {
		this.cluster.nodes().forEach((node) -> node.latency(ms(10), ms(10)));
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(100));
		this.cluster.clearLogs();
		CompletableFuture<LockHandle> first = lock.extendAsync(ms(5000));
		CompletableFuture<LockHandle> second = lock.extendAsync(ms(7000));
		advance(ms(15));
		assertThat(this.cluster.node(0).log()).containsExactly("extend [a]");
		advance(ms(30));
		assertThat(first).isCompleted();
		assertThat(second).isCompleted();
		assertThat(lock.ttl()).isEqualTo(ms(7000));
	}

	@Test
	void successfulExtensionRestoresMissingKey() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(1));
		this.cluster.node(2).wipe();
		lock.extend();
		advance(Duration.ZERO);
		assertThat(this.cluster.holding("a", lock.value())).isEqualTo(3);
		assertThat(this.cluster.node(2).fencingCounterOf("a")).isEqualTo(lock.fencingToken());
		assertThat(this.cluster.node(2).log()).endsWith("extend [a]", "repair [a]");
	}

	@Test
	void restoresMissingKeyOnNodeThatRespondsLate() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(1));
		this.cluster.node(2).wipe().latency(ms(50), ms(50));
		lock.extend();
		assertThat(this.cluster.holding("a")).isEqualTo(2);
		advance(ms(200));
		assertThat(this.cluster.holding("a", lock.value())).isEqualTo(3);
	}

	@Test
	void doesNotRestoreKeyAfterRelease() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(1));
		this.cluster.node(2).wipe().latency(ms(50), ms(50));
		lock.extend();
		lock.release();
		advance(ms(500));
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(this.cluster.node(2).log()).doesNotContain("repair [a]");
	}

	/**
	 * A slow node reports a missing key in response to the first extension. By the time
	 * that response arrives, the client has already sent a second, longer extension. The
	 * second extension fails on the slow node. The restored key must use the longer TTL.
	 */
	@Test
	void restoredKeyUsesTtlOfLatestExtension() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(1));
		FakeLockNode slow = this.cluster.node(2).wipe().latency(ms(50), ms(50));
		lock.extend();
		advance(ms(60));
		slow.failWith(new IllegalStateException("ERR something else"));
		lock.extend(TTL.multipliedBy(3));
		advance(ms(60));
		slow.failWith(null);
		advance(ms(60));
		assertThat(slow.ttlOf("a")).isGreaterThan(TTL);
	}

	/**
	 * A repair request restores a missing key on a node. In this test, a repair request
	 * with a short TTL reaches the node after a longer extension. If the repair request
	 * shortened the TTL, the key would expire on a node that the holder needs for its
	 * quorum. Another client could then acquire the lock.
	 */
	@Test
	void delayedRepairRequestDoesNotAdmitSecondHolder() {
		FakeLockNode slow = this.cluster.node(2).refuse(true);
		LockHandle lock = this.redlock.acquire("a", TTL);
		slow.refuse(false);
		advance(ms(3000));
		slow.latency(ms(50), ms(50));
		lock.extendAsync(ms(10_000));
		advance(ms(1));
		lock.extendAsync(ms(1000));
		advance(ms(99));
		this.cluster.node(1).refuse(true);
		lock.extendAsync(ms(60_000));
		advance(ms(1500));
		this.cluster.node(1).refuse(false);
		boolean second = this.cluster.client().tryAcquire("a", LockOptions.defaults().withTtl(TTL)).isPresent();
		assertThat(lock.isValid() && second).as("two holders").isFalse();
	}

	@Test
	void doesNotRestoreKeyOnNodeHeldByAnotherClient() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(1));
		this.cluster.node(2).hold("a", "other-client", Duration.ofHours(1));
		lock.extend();
		advance(ms(1));
		assertThat(this.cluster.node(2).valueOf("a")).isEqualTo("other-client");
		assertThat(this.cluster.node(2).log()).doesNotContain("repair [a]");
	}

	/**
	 * A failed attempt by another client may have raised the node's fencing counter above
	 * the holder's token.
	 */
	@Test
	void restoresKeyWithoutLoweringHigherFencingCounter() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		advance(ms(1));
		this.cluster.node(2).wipe().fence("a", lock.fencingToken() + 5);
		lock.extend();
		advance(ms(1));
		assertThat(this.cluster.node(2).valueOf("a")).isEqualTo(lock.value());
		assertThat(this.cluster.node(2).fencingCounterOf("a")).isEqualTo(lock.fencingToken() + 5);
	}

	@Test
	void rejectsExtensionOfReleasedLock() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		lock.release();
		this.cluster.clearLogs();
		assertThatIllegalStateException().isThrownBy(lock::extend)
			.withMessageContaining("[a]")
			.withMessageContaining("released");
		advance(ms(1));
		assertThat(this.cluster.node(0).log()).isEmpty();
	}

	@Test
	void invalidExtensionTtlDoesNotAffectLock() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		for (Duration ttl : List.of(Duration.ZERO, ms(-5), Duration.ofNanos(1_500_000), ms(2))) {
			assertThatIllegalArgumentException().isThrownBy(() -> lock.extend(ttl));
		}
		assertThat(lock.remainingValidity()).isEqualTo(VALIDITY);
	}

	@Test
	void interruptAbortsWaitForExtensionButKeepsLock() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		this.cluster.node(0).freeze();
		this.cluster.node(1).freeze();
		this.cluster.time().schedule(ms(50).toNanos(), () -> Thread.currentThread().interrupt());
		assertThatExceptionOfType(RedlockException.class).isThrownBy(lock::extend).withMessageContaining("Interrupted");
		assertThat(Thread.interrupted()).isTrue();
		assertThat(lock.isValid()).isTrue();
	}

	@Test
	void lostFutureCannotBeCompletedByCaller() {
		LockHandle lock = this.redlock.acquire("a", TTL);
		CompletableFuture<LockLostException> lost = lock.lost().toCompletableFuture();
		lost.complete(null);
		lost.completeExceptionally(new IllegalStateException());
		lost.cancel(true);
		assertThat(lost.completeAsync(() -> null, Runnable::run)).isCompleted();
		assertThat(lost.completeOnTimeout(null, 1, TimeUnit.MILLISECONDS)).succeedsWithin(Duration.ofSeconds(20));
		assertThat(lost.orTimeout(1, TimeUnit.MILLISECONDS)).failsWithin(Duration.ofSeconds(20));
		assertThat(lock.lost().toCompletableFuture()).isNotDone();
	}

	@Test
	void pollingLostFutureDoesNotAccumulateDependents() {
		CompletionStage<LockLostException> lost = this.redlock.acquire("a", TTL).lost();
		for (int i = 0; i < 10; i++) {
			assertThat(lost.toCompletableFuture().isDone()).isFalse();
		}
		assertThat(lost.toCompletableFuture().getNumberOfDependents()).isZero();
	}

	@Tag("long")
	@Test
	void thousandHeldLocksUseOneTimerEach() {
		List<LockHandle> locks = new ArrayList<>();
		for (int i = 0; i < 1000; i++) {
			locks.add(this.redlock.acquire("lock" + i, AUTO.withTtl(TTL)));
		}
		advance(Duration.ofSeconds(60));
		assertThat(locks).allMatch(LockHandle::isValid);
		assertThat(this.cluster.time().scheduled()).isLessThan(1010);
		locks.forEach(LockHandle::release);
		advance(Duration.ofSeconds(1));
		assertThat(this.cluster.time().scheduled()).isZero();
	}

	@Test
	void lossExceptionIncludesNodeResultsOfLastExtension() {
		LockHandle lock = this.redlock.acquire("a", AUTO.withTtl(TTL));
		this.cluster.node(0).refuse(true);
		this.cluster.node(1).refuse(true);
		advance(TTL);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> lock.ensureValid())
			.withMessageContainingAll("before an extension was confirmed (node0, node1: connection refused)",
					"increase the TTL");
		FakeCluster other = new FakeCluster(3);
		LockHandle notExtended = other.client().acquire("b", LockOptions.builder().ttl(TTL).autoExtend(false).build());
		other.time().advance(TTL);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> notExtended.ensureValid())
			.withMessageContaining("enable 'autoExtend'");
	}

}
