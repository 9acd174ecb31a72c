/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.recipe;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import io.github.redlock.CurrentLock;
import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests for the {@link Lock} returned by {@code Redlock.getLock}. */
class DefaultLockTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private final DefaultRedlock redlock = this.cluster.client();

	private final DistributedReentrantLock lock = this.redlock.getLock("a");

	@AfterEach
	void assertThreadHoldsNoLock() {
		Thread.interrupted();
		assertThat(CurrentLock.find()).isEmpty();
	}

	private boolean isHeld() {
		return this.cluster.holding("a") >= 2;
	}

	private static Duration seconds(long seconds) {
		return Duration.ofSeconds(seconds);
	}

	@Test
	void lockIsRenewedUntilUnlocked() {
		this.lock.lock();
		this.cluster.time().advance(Duration.ofMinutes(10));
		assertThat(isHeld()).as("held after the TTL has elapsed").isTrue();
		assertThat(CurrentLock.get().fencingToken()).isPositive();
		this.lock.unlock();
		assertThat(isHeld()).isFalse();
	}

	@Test
	void exclusiveLockCannotUnlockPermit() {
		Lock permit = this.redlock.getLock("a", LockOptions.builder().permits(3).build());
		permit.lock();
		assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(this.lock::unlock);
		permit.unlock();
	}

	@Test
	void reentrantLockIsReleasedByLastUnlock() throws InterruptedException {
		this.lock.lock();
		this.redlock.getLock("a").lockInterruptibly();
		assertThat(this.lock.tryLock()).isTrue();
		assertThat(this.lock.tryLock(1, TimeUnit.SECONDS)).isTrue();
		for (int i = 0; i < 3; i++) {
			this.lock.unlock();
			assertThat(isHeld()).isTrue();
		}
		this.lock.unlock();
		assertThat(isHeld()).isFalse();
		assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(this.lock::unlock)
			.withMessageContaining("has not locked 'a'");
	}

	@Test
	void locksCanBeUnlockedInAnyOrder() {
		Lock other = this.redlock.getLock("b");
		this.lock.lock();
		other.lock();
		this.lock.unlock();
		assertThat(CurrentLock.get().resources()).containsExactly("b");
		this.lock.lock();
		other.unlock();
		assertThat(CurrentLock.get().resources()).containsExactly("a");
		this.lock.unlock();
		assertThat(this.cluster.holding("a") + this.cluster.holding("b")).isZero();
	}

	@Test
	void locksWithSameNameInTwoNodeSetsAreIndependent() {
		FakeCluster otherSet = new FakeCluster(3);
		Lock other = otherSet.client().getLock("a");
		this.lock.lock();
		other.lock();
		this.lock.unlock();
		assertThat(isHeld()).isFalse();
		assertThat(otherSet.holding("a")).isEqualTo(3);
		other.unlock();
	}

	@Test
	void anotherThreadCannotUnlock() {
		this.lock.lock();
		CompletableFuture<Void> other = CompletableFuture.runAsync(this.lock::unlock);
		assertThat(other).failsWithin(seconds(10))
			.withThrowableThat()
			.withCauseInstanceOf(IllegalMonitorStateException.class);
		assertThat(isHeld()).isTrue();
		this.lock.unlock();
	}

	@Test
	void waitsForLockHeldByAnotherClient() throws InterruptedException {
		LockHandle theirs = this.cluster.client().acquire("a", seconds(5));
		assertThat(this.lock.tryLock()).isFalse();
		assertThat(this.lock.tryLock(2, TimeUnit.SECONDS)).isFalse();
		assertThat(this.cluster.time().elapsed()).isBetween(seconds(2), seconds(3));
		this.lock.lock();
		assertThat(theirs.isValid()).isFalse();
		this.lock.unlock();
	}

	@Test
	void acceptsLongestWaitTimeInAnyUnit() throws InterruptedException {
		this.cluster.client().acquire("a", seconds(5));
		assertThat(this.lock.tryLock(Long.MAX_VALUE, TimeUnit.DAYS)).isTrue();
		this.lock.unlock();
	}

	@Test
	void leaseKeepsItsWaitTimeAndModeOfLock() throws InterruptedException {
		this.cluster.client().acquire("a", seconds(2));
		DistributedReentrantLock read = this.redlock.getReadWriteLock("a").readLock();
		assertThat(read.tryLock(1, 7, TimeUnit.SECONDS)).isFalse();
		assertThat(read.tryLock(3, 7, TimeUnit.SECONDS)).isTrue();
		LockHandle lease = CurrentLock.get();
		read.unlock();
		assertThat(lease.ttl()).hasSeconds(7);
		assertThat(lease.mode()).isEqualTo(LockMode.READ);
	}

	@Test
	void interruptAbortsOnlyInterruptibleMethods() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "theirs", seconds(5)));
		this.cluster.time().schedule(seconds(1).toNanos(), () -> Thread.currentThread().interrupt());
		assertThatExceptionOfType(InterruptedException.class).isThrownBy(this.lock::lockInterruptibly);
		assertThat(Thread.currentThread().isInterrupted()).isFalse();
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(InterruptedException.class).isThrownBy(() -> this.lock.tryLock(1, TimeUnit.SECONDS));
		Thread.currentThread().interrupt();
		this.lock.lock();
		assertThat(isHeld()).isTrue();
		this.lock.unlock();
		this.lock.lock(5, TimeUnit.SECONDS);
		this.lock.unlock();
		assertThat(this.lock.tryLock()).isTrue();
		this.lock.unlock();
		assertThat(isHeld()).isFalse();
		assertThat(Thread.interrupted()).as("interrupt flag").isTrue();
	}

	@Test
	void tryLockAndUnlockThrowAfterLoss() {
		this.lock.lock();
		this.cluster.nodes().forEach((node) -> node.hold("a", "theirs", seconds(60)));
		this.cluster.time().advance(seconds(30));
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.lock::tryLock);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.lock::unlock);
		assertThat(this.lock.tryLock()).as("new attempt after unlock").isFalse();
	}

	@Test
	void isHeldOnlyByTheThreadThatCanUnlockIt() {
		this.redlock.run("a", (held) -> assertThat(this.lock.getHoldCount()).isZero());
		assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(this.lock::fencingToken);
		this.lock.lock();
		assertThat(this.lock.getHoldCount()).isOne();
		assertThat(this.lock.fencingToken()).isEqualTo(CurrentLock.get().fencingToken());
		assertThat(CompletableFuture.supplyAsync(this.lock::getHoldCount).join()).isZero();
		this.lock.unlock();
		assertThat(this.lock.getHoldCount()).isZero();
	}

	@Test
	void lostHoldsCountUntilTheyAreUnlocked() {
		this.lock.lock();
		this.lock.lock();
		this.cluster.nodes().forEach((node) -> node.hold("a", "theirs", seconds(20)));
		this.cluster.time().advance(seconds(30));
		assertThat(this.lock.getHoldCount()).isEqualTo(2);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.lock::unlock);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.lock::unlock);
		assertThat(CurrentLock.find()).isEmpty();
		assertThat(this.lock.tryLock()).isTrue();
		this.lock.unlock();
	}

	@Test
	void duringOutageTryLockMethodThrowsButLockMethodWaits() {
		this.cluster.node(0).freeze();
		this.cluster.node(1).freeze();
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(this.lock::tryLock)
			.satisfies((error) -> assertThat(error.getReason()).isEqualTo(Reason.NO_QUORUM));
		this.cluster.time().schedule(seconds(60).toNanos(), () -> this.cluster.nodes().forEach((node) -> node.thaw()));
		this.lock.lock();
		assertThat(this.cluster.time().elapsed()).isGreaterThan(seconds(60));
		this.lock.unlock();
	}

	@Test
	void appliesLockOptionsAndRejectsBlankResourceAndConditions() {
		LockOptions options = LockOptions.builder().maxHold(seconds(20)).build();
		Lock bounded = this.redlock.getLock("a", options.withTtl(seconds(10)));
		bounded.lock();
		assertThat(CurrentLock.get().ttl()).isEqualTo(seconds(10));
		this.cluster.time().advance(seconds(21));
		assertThatExceptionOfType(LockLostException.class).isThrownBy(bounded::unlock)
			.withMessageContaining("maximum hold time");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> this.redlock.getLock(" ", options.withTtl(seconds(10))).lock());
		assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(this.lock::newCondition);
	}

	@Test
	void lockIsReleasedAfterItsThreadTerminates() throws InterruptedException {
		FakeCluster.Recorder recorder = new FakeCluster.Recorder();
		Lock abandoned = this.cluster.client((builder) -> builder.listener(recorder)).getLock("a");
		Thread thread = new Thread(abandoned::lock);
		thread.start();
		thread.join();
		assertThat(isHeld()).isTrue();
		this.cluster.time().advance(seconds(11));
		assertThat(isHeld()).isFalse();
		assertThat(recorder.events("lost")).hasSize(1);
	}

}
