/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.detach;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests for {@link LockHandle#detach()} and {@link Redlock#resume(String)}. */
class DetachmentTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private static final List<String> A = List.of("a");

	private static final LockOptions RENEWED = LockOptions.builder()
		.waitTime(Duration.ofMinutes(1))
		.autoExtend(true)
		.build();

	private final FakeCluster cluster = new FakeCluster(3);

	private final FakeCluster.Recorder recorder = new FakeCluster.Recorder();

	private final DefaultRedlock first = this.cluster.client((builder) -> builder.listener(this.recorder));

	private final Redlock second = this.cluster.client();

	private void advance(long millis) {
		this.cluster.time().advance(Duration.ofMillis(millis));
	}

	private String detached(LockOptions options) {
		String reference = this.first.acquire(A, options.withTtl(TTL)).detach();
		advance(5);
		return reference;
	}

	private void assertRejected(Redlock redlock, String reference, Reason reason, String message) {
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> redlock.resume(reference))
			.withMessageContaining(message)
			.withMessageNotContaining(reference.substring(reference.length() - 32))
			.matches((ex) -> ex.getReason() == reason, reason.name());
	}

	@Test
	void detachSurvivesWaiterThatBrieflyBlocksItsRepair() {
		this.cluster.node(0).hold("a", "waiter", Duration.ofMillis(25));
		LockHandle lock = this.first.acquire("a", TTL);
		this.cluster.node(0).latency(Duration.ofMillis(5), Duration.ofMillis(5));
		this.cluster.node(1).refuse(true);
		assertThat(this.second.resume(lock.detach()).isValid()).isTrue();
	}

	@Test
	void resumedLockKeepsItsOrderOfResourcesAfterHandoff() {
		LockHandle blocker = this.first.acquire(List.of("to", "from"), RENEWED);
		CompletableFuture<LockHandle> predecessor = this.first.acquireAsync(List.of("to", "from"), RENEWED);
		CompletableFuture<LockHandle> next = this.first.acquireAsync(List.of("from", "to"), RENEWED);
		advance(10);
		blocker.close();
		advance(10);
		predecessor.getNow(null).close();
		advance(10);
		assertThat(next.getNow(null).value()).as("value after a handoff").isEqualTo(predecessor.join().value());
		LockHandle resumed = this.second.resume(next.join().detach());
		assertThat(resumed.resources()).containsExactly("from", "to");
		assertThat(resumed.extend().release()).isTrue();
	}

	@Test
	void resumedLockKeepsResourcesTtlAndTokenAndRestartsItsValidity() {
		LockHandle lock = this.first.acquire(List.of("b", "größe. /?"), RENEWED.withTtl(TTL));
		String reference = lock.detach();
		assertThat(reference).matches("[A-Za-z0-9._-]+").doesNotContain(lock.value());
		advance(9000);
		LockHandle resumed = this.second.resume(reference);
		assertThat(resumed.resources()).isEqualTo(lock.resources());
		assertThat(resumed.fencingToken()).isEqualTo(lock.fencingToken());
		assertThat(resumed.remainingValidity()).isBetween(Duration.ofSeconds(9), TTL);
		LockHandle longer = this.first.resume(resumed.detach(), RENEWED.withTtl(Duration.ofMinutes(1)));
		assertThat(longer.remainingValidity()).isGreaterThan(Duration.ofSeconds(59));
		assertThat(longer.fencingToken()).isEqualTo(lock.fencingToken());
		assertThat(longer.extend().release()).isTrue();
		assertThat(this.first.acquire("b", TTL).fencingToken()).isGreaterThan(lock.fencingToken());
	}

	@Test
	void detachedLockStaysHeldAfterHandleAndClientAreClosed() {
		LockHandle lock = this.first.acquire(A, RENEWED.withTtl(TTL));
		String reference = lock.detach();
		assertThat(lock.isValid()).isFalse();
		lock.close();
		lock.release();
		assertThatIllegalStateException().isThrownBy(lock::extend).withMessageContaining("detached");
		assertThatIllegalStateException().isThrownBy(lock::detach).withMessageContaining("detached");
		this.first.close();
		advance(5000);
		assertThat(lock.lost().toCompletableFuture()).isNotDone();
		assertThat(this.recorder.events()).containsExactly("acquired [a]", "released [a] true");
		assertThat(this.second.tryAcquire("a", LockOptions.defaults().withTtl(TTL))).isEmpty();
		assertThat(this.second.resume(reference).isValid()).isTrue();
	}

	@Test
	void detachedLockExpiresAndLocalWaiterProceeds() {
		LockHandle lock = this.first.acquire(A, RENEWED.withTtl(TTL));
		CompletableFuture<LockHandle> waiter = this.first.acquireAsync(A, RENEWED.withTtl(TTL));
		String reference = lock.detach();
		advance(9900);
		assertThat(waiter).isNotDone();
		advance(600);
		assertThat(waiter).isCompleted();
		assertRejected(this.second, reference, Reason.EXPIRED, "has expired");
		assertThat(waiter.join().release()).isTrue();
	}

	@Test
	void lockReceivedByHandoffIsResumedWithItsOwnToken() {
		LockHandle blocker = this.second.acquire(A, RENEWED.withTtl(TTL));
		CompletableFuture<LockHandle> one = this.first.acquireAsync(A, RENEWED.withTtl(TTL));
		CompletableFuture<LockHandle> two = this.first.acquireAsync(A, RENEWED.withTtl(TTL));
		advance(5);
		blocker.close();
		advance(5);
		one.join().close();
		advance(5);
		assertThat(two.join().value()).isEqualTo(one.join().value());
		assertThat(this.second.resume(two.join().detach()).fencingToken()).isEqualTo(one.join().fencingToken() + 1);
	}

	@Test
	void referenceIsSingleUseAndFailedResumeDoesNotAffectHolder() {
		String reference = detached(RENEWED);
		LockHandle winner = this.second.resume(reference);
		assertRejected(this.first, reference, Reason.NOT_FOUND, "already been used");
		advance(5);
		assertThat(this.cluster.holding("a", winner.value())).isEqualTo(3);
		String next = winner.detach();
		assertRejected(this.first, reference, Reason.NOT_FOUND, "already been used");
		assertThat(this.first.resume(next).release()).isTrue();
		assertRejected(this.first, next, Reason.NOT_FOUND, "already been used");
		advance(5);
		assertThat(this.recorder.events("acquireFailed")).hasSize(3);
	}

	@Test
	void delayedRequestsOfTheFirstHolderDoNotReviveAUsedReference() {
		LockHandle lock = this.first.acquire(A, RENEWED.withTtl(TTL));
		String reference = lock.detach();
		this.second.resume(reference).close();
		advance(5);
		this.cluster.nodes().forEach((node) -> node.hold("a", lock.value(), TTL));
		assertRejected(this.second, reference, Reason.NOT_FOUND, "already been used");
	}

	@Test
	void immediateResumeCannotOvertakeDetachOnSlowNode() {
		LockHandle lock = this.first.acquire(A, RENEWED.withTtl(TTL));
		advance(5);
		this.cluster.node(2).latency(Duration.ofMillis(50), Duration.ZERO);
		String reference = lock.detach();
		assertThat(this.cluster.holding("a", LockReference.valueOf(reference))).isEqualTo(3);
	}

	@Test
	void extensionRestoresKeyOnNodeThatMissedResume() {
		String reference = detached(RENEWED);
		this.cluster.node(2).refuse(true);
		LockHandle resumed = this.second.resume(reference, RENEWED);
		advance(5);
		this.cluster.node(2).refuse(false);
		advance(4000);
		assertThat(this.cluster.holding("a", resumed.value())).isEqualTo(3);
		advance(30_000);
		assertThat(resumed.release()).isTrue();
	}

	@Test
	void referenceRemainsUsableAfterResumeFailsDuringOutage() {
		String reference = detached(RENEWED);
		this.cluster.node(0).refuse(true);
		this.cluster.node(1).refuse(true);
		assertRejected(this.second, reference, Reason.NO_QUORUM, "was not released");
		this.cluster.nodes().forEach((node) -> node.refuse(false));
		advance(2000);
		assertThat(this.cluster.holding("a", LockReference.valueOf(reference))).isEqualTo(3);
		assertThat(this.second.resume(reference).isValid()).isTrue();
	}

	@Test
	void resumeRestoresTheDetachedValueWhenItsResponsesAreLost() {
		String reference = detached(RENEWED);
		this.cluster.nodes().forEach((node) -> node.loseReplies(true));
		assertRejected(this.second, reference, Reason.NO_QUORUM, "no quorum");
		this.cluster.nodes().forEach((node) -> node.loseReplies(false));
		advance(2000);
		assertThat(this.cluster.holding("a", LockReference.valueOf(reference))).isEqualTo(3);
	}

	@Test
	void referenceRemainsUsableAfterSplitVote() {
		String reference = detached(RENEWED);
		this.cluster.node(0).delete("a");
		this.cluster.node(1).refuse(true);
		assertRejected(this.second, reference, Reason.NO_QUORUM, "was not released");
		this.cluster.node(1).refuse(false);
		advance(2000);
		assertThat(this.second.resume(reference).isValid()).isTrue();
	}

	@Test
	void lockIsLostAndReleasedWhenDetachReachesNoQuorum() {
		LockHandle lock = this.first.acquire(A, RENEWED.withTtl(TTL));
		advance(5);
		this.cluster.node(0).refuse(true);
		this.cluster.node(1).loseReplies(true);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::detach).withMessageContaining("detached");
		this.cluster.nodes().forEach((node) -> node.refuse(false).loseReplies(false));
		advance(2000);
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(lock.release()).isFalse();
		assertThat(this.recorder.events("lost")).hasSize(1);
	}

	@Test
	void resumeRejectsAlteredReferenceAndDifferentNodes() {
		LockHandle lock = this.first.acquire(A, RENEWED.withTtl(TTL));
		String reference = lock.detach();
		assertRejected(new FakeCluster(3).client(), reference, Reason.NOT_FOUND, "key prefix or nodes differ");
		String forged = reference.replaceFirst("\\." + lock.fencingToken() + "\\.", "." + (1L << 52) + ".");
		assertThat(forged).isNotEqualTo(reference);
		assertRejected(this.second, forged, Reason.NOT_FOUND, "altered");
		assertThat(this.cluster.node(0).fencingCounterOf("a")).isEqualTo(lock.fencingToken());
		assertThat(this.second.resume(reference).isValid()).isTrue();
	}

	@Test
	void malformedReferenceIsRejectedWithoutAppearingInMessage() {
		String reference = detached(RENEWED);
		this.cluster.clearLogs();
		for (String malformed : List.of("", "secret", reference.substring(0, reference.length() - 1), reference + "\n",
				reference.replace("v1.", "v2."), reference.replace("v1.10000.", "v1.0."),
				reference.replace("v1.10000.", "v1." + "9".repeat(19) + "."), reference.replace(".YQ.", ".Y."),
				reference.replace(".YQ.", "..YQ."), reference.replace(".YQ.", ".YQ".repeat(2000) + "."))) {
			assertThatIllegalArgumentException().isThrownBy(() -> this.second.resume(malformed))
				.withMessageStartingWith("The lock reference is malformed")
				.withNoCause();
		}
		assertThat(this.cluster.node(0).log()).isEmpty();
	}

	@Test
	void lockStaysHeldWhenReferenceWouldBeTooLong() {
		LockHandle lock = this.first.acquire("a".repeat(4000), TTL);
		assertThatIllegalStateException().isThrownBy(lock::detach).withMessageContaining("4096");
		assertThat(lock.release()).isTrue();
	}

	@Test
	void maxHoldCountsFromTheFirstAcquisition() {
		String reference = detached(RENEWED.toBuilder().maxHold(Duration.ofSeconds(8)).build());
		assertThat(this.cluster.node(0).ttlOf("a")).isLessThanOrEqualTo(Duration.ofSeconds(8));
		advance(5000);
		LockHandle resumed = this.second.resume(reference, RENEWED);
		advance(2900);
		assertThat(resumed.isValid()).isTrue();
		String again = resumed.detach();
		this.cluster.time().moveWallClock(Duration.ofSeconds(1));
		assertRejected(this.second, again, Reason.EXPIRED, "maximum hold time");
		advance(5);
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void holdAtLeastCountsFromTheFirstAcquisition() {
		String reference = detached(RENEWED.toBuilder().holdAtLeast(Duration.ofSeconds(30)).build());
		advance(20_000);
		this.second.resume(reference).close();
		assertThat(this.cluster.node(0).ttlOf("a")).isBetween(Duration.ofMillis(9900), Duration.ofMillis(10_200));
	}

	@Test
	void readLocksAndPermitsKeepTheirModeWhenResumed() {
		String reader = this.first.acquire(A, RENEWED.withTtl(TTL)).downgrade().detach();
		assertThatIllegalArgumentException()
			.isThrownBy(() -> this.second.resume(reader, LockOptions.builder().mode(LockMode.EXCLUSIVE).build()));
		try (LockHandle resumed = this.second.resume(reader)) {
			assertThat(resumed.mode()).isEqualTo(LockMode.READ);
		}
		LockOptions two = LockOptions.builder().permits(2).build();
		List<String> permits = List.of(detached(two), detached(two));
		assertThat(this.second.tryAcquire(A, two.withTtl(TTL))).isEmpty();
		try (LockHandle resumed = this.second.resume(permits.get(0))) {
			assertThat(resumed.permits()).isEqualTo(2);
		}
		assertThat(this.second.tryAcquire(A, two.withTtl(TTL))).isPresent();
	}

	@Test
	void lockPassedToCallbackCannotBeDetached() {
		assertThatIllegalStateException().isThrownBy(() -> this.first.using("a", TTL, LockHandle::detach))
			.withMessageContaining("scope");
		CompletableFuture<String> async = this.first.usingAsync("a", TTL,
				(lock) -> CompletableFuture.completedFuture(lock.detach()));
		advance(5);
		assertThat(async).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("scope");
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void simultaneousResumesLeaveTheReferenceUsableIfNeitherWins() {
		String reference = this.first.acquire("a", TTL).detach();
		this.cluster.node(0).refuse(true);
		// Stand in for the other call, which has replaced the value on one node.
		this.cluster.node(1).hold("a", "the other call", TTL);
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> this.first.resume(reference));
		this.cluster.node(1).hold("a", LockReference.valueOf(reference), TTL);
		assertThat(this.second.resume(reference).release()).isTrue();
	}

}
