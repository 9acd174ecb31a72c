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
import io.github.redlock.Redlock;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.waiting.Handoff;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.Permits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Crosses each {@link Way} to hold a lock with what can happen to it: an extension, a
 * hold time, a loss and a release. A writer in another instance shows whether the
 * resources are locked.
 */
@ParameterizedClass
@EnumSource(HoldingRulesTests.Way.class)
class HoldingRulesTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final Duration RENEWAL = TTL.dividedBy(3);

	/** How long the first holder has had a lock value before it passes the value on. */
	private static final Duration HEAD_START = Duration.ofMillis(50);

	private static final Duration MARGIN = Duration.ofMillis(5);

	private final FakeCluster cluster = new FakeCluster(3);

	private final Redlock redlock = this.cluster.client();

	private final Redlock rival = this.cluster.client();

	private final Way way;

	private final LockOptions options;

	/** The other holder, if the way has one. */
	private LockHandle companion;

	HoldingRulesTests(Way way) {
		this.way = way;
		this.options = Permits.set(LockOptions.builder(), way.maxHolders).ttl(TTL).autoExtend(true).build();
	}

	@Test
	void renewalKeepsResourcesLockedUntilRelease() {
		LockHandle lock = holdAlone(this.options);
		advance(TTL.multipliedBy(2));
		assertLocked();
		assertThat(lock.release()).isTrue();
		assertThat(lock.isValid()).isFalse();
		assertNoKeys();
		advance(Duration.ofSeconds(20));
		assertThat(this.cluster.time().scheduled()).as("timers").isZero();
	}

	@Test
	void validityEndsBeforeKeysExpire() {
		LockHandle lock = holdAlone(this.options);
		assertValidityAllowsForDrift(lock);
		this.cluster.nodes().forEach((node) -> node.latency(Duration.ZERO, Duration.ofMillis(50)));
		lock.extend(TTL.multipliedBy(2));
		assertThat(lock.remainingValidity()).isGreaterThan(TTL);
		assertValidityAllowsForDrift(lock);
	}

	/** A shorter request can also be a late one, or a check for missing keys. */
	@Test
	void shorterExtensionDoesNotShortenKeys() {
		LockHandle lock = holdAlone(this.options);
		lock.extend(Duration.ofSeconds(1));
		this.redlock.close();
		advance(Duration.ofSeconds(8));
		assertLocked();
	}

	@Test
	void nextLocalHolderDoesNotInheritShorterExtension() {
		LockHandle lock = hold(this.options);
		CompletableFuture<LockHandle> next = this.redlock.acquireAsync(this.way.resources, this.options);
		advance(MARGIN);
		lock.extend(Duration.ofSeconds(1)).release();
		advance(MARGIN);
		assertValidityAllowsForDrift(next.getNow(null));
	}

	@Test
	void lockIsLostInTimeIfNoQuorumConfirmsRenewal() {
		LockHandle lock = hold(this.options);
		this.cluster.node(0).refuse(true);
		this.cluster.node(1).refuse(true);
		assertLossIsLogged(() -> advance(lock.remainingValidity()));
		assertLost(lock);
	}

	@Test
	void renewalDetectsThatRivalHasHeldAnyResource() {
		for (String resource : this.way.resources) {
			LockHandle lock = hold(this.options);
			letRivalHold(resource).release();
			advance(RENEWAL);
			assertLost(lock);
			assertNoKeys();
		}
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	void releaseDetectsLossAndLeavesRivalAlone(int delaySeconds) {
		for (String resource : this.way.resources) {
			LockHandle lock = hold(this.options);
			advance(Duration.ofNanos(Handoff.MAX_NANOS));
			LockHandle successor = letRivalHold(resource);
			assertLossIsLogged(() -> assertThat(lock.releaseAfter(Duration.ofSeconds(delaySeconds))).isFalse());
			advance(RENEWAL);
			assertLost(lock);
			assertThat(successor.release()).isTrue();
			assertNoKeys();
		}
	}

	@Test
	void lostLockIsNotPassedOn() {
		LockHandle lock = hold(this.options);
		this.cluster.nodes().forEach(FakeLockNode::wipe);
		this.rival.acquire("a");
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::extend);
		CompletableFuture<LockHandle> next = this.redlock.acquireAsync(this.way.resources, this.options);
		lock.release();
		advance(MARGIN);
		assertThat(next).isNotDone();
	}

	@Test
	void survivesRestartOfOneNodeAfterAnother() {
		LockHandle lock = holdAlone(this.options);
		for (FakeLockNode node : this.cluster.nodes()) {
			node.wipe();
			advance(RENEWAL);
		}
		assertLocked();
		assertThat(lock.release()).isTrue();
		assertNoKeys();
	}

	@Test
	void doesNotRepairKeyThatVanishedWhileAnotherNodeIsDown() {
		LockHandle lock = holdAlone(this.options);
		this.cluster.node(0).wipe();
		this.cluster.node(1).wipe();
		this.rival.acquire("a").release();
		this.cluster.node(1).refuse(true);
		advance(TTL);
		assertLost(lock);
	}

	@ParameterizedTest
	@ValueSource(ints = { 2, 20 })
	void resourcesStayLockedExactlyUntilMinimumHoldEnds(int seconds) {
		Duration minimum = Duration.ofSeconds(seconds);
		LockHandle lock = hold(atLeast(minimum));
		assertThat(lock.release()).isTrue();
		assertThat(lock.isValid()).isFalse();
		// The shorter hold of another holder must not replace it.
		releaseCompanionAfter(Duration.ofSeconds(1));
		advance(minimum.minus(MARGIN));
		assertLocked();
		advance(MARGIN.multipliedBy(2));
		assertThat(this.rival.tryAcquire(this.way.resources, LockOptions.defaults())).isPresent();
	}

	@Test
	void minimumHoldIsNotHandedOff() {
		assumeTrue(this.way.maxHolders != LockRequest.SHARED && this.way != Way.DOWNGRADED,
				"Readers do not wait for each other");
		LockHandle lock = hold(atLeast(TTL));
		CompletableFuture<LockHandle> next = this.redlock.acquireAsync(this.way.resources, this.options);
		advance(Duration.ZERO);
		lock.release();
		advance(Duration.ofSeconds(1));
		assertThat(next).isCompletedExceptionally();
	}

	@Test
	void minimumHoldDoesNotApplyToLostLock() {
		LockHandle lock = holdAlone(atLeast(TTL));
		this.cluster.node(0).wipe();
		this.cluster.node(1).wipe();
		advance(RENEWAL);
		assertThat(lock.release()).isFalse();
		assertNoKeys();
	}

	@Test
	void lockIsLostWhenMaximumHoldEnds() {
		Duration maximum = Duration.ofSeconds(10);
		LockHandle lock = hold(this.options.toBuilder().maxHold(maximum).build());
		advance(maximum.minus(MARGIN));
		assertThat(lock.remainingValidity()).isEqualTo(MARGIN);
		advance(MARGIN);
		assertLost(lock);
		releaseCompanion();
		assertNoKeys();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	void extensionAndReleaseDoNotShortenLockOfCompanion(int delaySeconds) {
		LockHandle lock = hold(this.options);
		assumeTrue(this.companion != null, "There is only one holder");
		lock.extend(Duration.ofSeconds(1));
		lock.releaseAfter(Duration.ofSeconds(delaySeconds));
		advance(Duration.ofSeconds(2));
		assertLocked();
		releaseCompanion();
		assertNoKeys();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 20 })
	void releaseIsResentWithRemainingMinimumHold(int seconds) {
		LockHandle lock = holdAlone(atLeast(Duration.ofSeconds(seconds)));
		this.cluster.node(0).refuse(true);
		assertThat(lock.release()).isTrue();
		advance(Duration.ofSeconds(1));
		this.cluster.node(0).refuse(false);
		advance(Duration.ofSeconds(1));
		assertThat(this.way.resources).allSatisfy((resource) -> assertThat(this.cluster.node(0).ttlOf(resource))
			.isCloseTo(Duration.ofSeconds(Math.max(seconds - 2, 0)), MARGIN));
	}

	@Test
	void shutdownEndsValidityButKeepsKeysForRunningWork() {
		LockHandle lock = holdAlone(this.options);
		this.redlock.close();
		advance(Duration.ZERO);
		assertThat(lock.isValid()).isFalse();
		assertLocked();
	}

	private LockHandle hold(LockOptions own) {
		List<String> resources = this.way.resources;
		LockHandle lock = switch (this.way) {
			case EXCLUSIVE, SEVERAL_RESOURCES -> this.redlock.acquire(resources, own);
			case DOWNGRADED -> this.redlock.acquire(resources, own).downgrade();
			case HANDED_OFF, SEVERAL_RESOURCES_HANDED_OFF -> takeOver(own);
			case READ, PERMIT, PERMIT_HANDED_OFF -> {
				this.companion = this.cluster.client().acquire(resources, this.options);
				yield (this.way == Way.PERMIT_HANDED_OFF) ? takeOver(own) : this.redlock.acquire(resources, own);
			}
			case FIRST_LOCAL_READER -> {
				LockHandle first = this.redlock.acquire(resources, own);
				this.companion = join(first, this.options);
				yield first;
			}
			case SECOND_LOCAL_READER -> {
				this.companion = this.redlock.acquire(resources, this.options);
				advance(HEAD_START);
				yield join(this.companion, own);
			}
		};
		advance(Duration.ZERO);
		return lock;
	}

	private LockHandle join(LockHandle first, LockOptions own) {
		LockHandle second = this.redlock.acquire(this.way.resources, own);
		assertThat(second.value()).as("shared lock value").isEqualTo(first.value());
		return second;
	}

	/**
	 * Only a holder that has had to wait can hand its lock off, so this takes three
	 * callers.
	 */
	private LockHandle takeOver(LockOptions own) {
		LockHandle blocking = this.rival.acquire(this.way.resources, this.options);
		CompletableFuture<LockHandle> previous = this.redlock.acquireAsync(this.way.resources, this.options);
		CompletableFuture<LockHandle> next = this.redlock.acquireAsync(this.way.resources, own);
		advance(MARGIN);
		blocking.release();
		advance(HEAD_START);
		LockHandle first = previous.getNow(null);
		first.release();
		advance(Duration.ZERO);
		assertThat(first.isValid()).isFalse();
		assertThat(next.getNow(null).value()).as("handed-off lock value").isEqualTo(first.value());
		return next.join();
	}

	private LockHandle holdAlone(LockOptions own) {
		LockHandle lock = hold(own);
		releaseCompanion();
		return lock;
	}

	private void releaseCompanion() {
		releaseCompanionAfter(Duration.ZERO);
	}

	private void releaseCompanionAfter(Duration delay) {
		if (this.companion != null) {
			assertThat(this.companion.releaseAfter(delay)).as("the companion has kept its lock").isTrue();
			advance(Duration.ZERO);
		}
	}

	private LockOptions atLeast(Duration minimum) {
		return this.options.toBuilder().holdAtLeast(minimum).build();
	}

	private LockHandle letRivalHold(String resource) {
		this.cluster.nodes().forEach((node) -> node.delete(resource));
		return this.rival.acquire(resource);
	}

	private void assertValidityAllowsForDrift(LockHandle lock) {
		assertThat(this.way.resources).allSatisfy((resource) -> assertThat(lock.remainingValidity())
			.isLessThan(this.cluster.node(0).ttlOf(resource).minus(TTL.dividedBy(100))));
	}

	private void assertLocked() {
		assertThat(this.way.resources).allMatch((resource) -> this.rival.tryAcquire(resource).isEmpty());
	}

	private void assertNoKeys() {
		advance(Duration.ZERO);
		assertThat(this.cluster.nodes())
			.allSatisfy((node) -> assertThat(this.way.resources).map(node::ttlOf).containsOnly(Duration.ZERO));
	}

	private static void assertLossIsLogged(Runnable action) {
		assertThat(LogCapture.during(action)).anyMatch((message) -> message.startsWith("Lost the lock"));
	}

	private static void assertLost(LockHandle lock) {
		assertThat(lock.isValid()).isFalse();
		assertThat(lock.lost()).isCompleted();
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::ensureValid);
	}

	private void advance(Duration time) {
		this.cluster.time().advance(time);
	}

	/**
	 * The ways to hold a lock. Readers and permits have a second holder, the companion.
	 */
	enum Way {

		EXCLUSIVE(1, "a"), SEVERAL_RESOURCES(1, "a", "b"), DOWNGRADED(1, "a"),

		READ(LockRequest.SHARED, "a"), PERMIT(2, "a"),

		HANDED_OFF(1, "a"), SEVERAL_RESOURCES_HANDED_OFF(1, "a", "b"), PERMIT_HANDED_OFF(2, "a"),

		FIRST_LOCAL_READER(LockRequest.SHARED, "a"), SECOND_LOCAL_READER(LockRequest.SHARED, "a");

		private final int maxHolders;

		private final List<String> resources;

		Way(int maxHolders, String... resources) {
			this.maxHolders = maxHolders;
			this.resources = List.of(resources);
		}

	}

}
