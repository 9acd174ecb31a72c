/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.recipe;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.LockRunnable;
import io.github.redlock.Redlock;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests for {@link Redlock#getReadWriteLock(String)}. */
class DefaultReadWriteLockTests {

	private static final LockOptions READ = LockOptions.builder().mode(LockMode.READ).build();

	private static final LockOptions WAIT = LockOptions.builder().waitTime(Duration.ofMinutes(1)).build();

	private final FakeCluster cluster = new FakeCluster(3);

	private final Redlock redlock = this.cluster.client();

	private final Redlock other = this.cluster.client();

	private final Lock read = this.redlock.getReadWriteLock("a").readLock();

	private final Lock write = this.redlock.getReadWriteLock("a").writeLock();

	@AfterEach
	void assertThreadHoldsNoLock() {
		assertThat(CurrentLock.find()).isEmpty();
	}

	private boolean otherCanRead() {
		return this.other.tryAcquire("a", READ).map(LockHandle::release).isPresent();
	}

	private boolean otherCanWrite() {
		return this.other.tryAcquire("a").map(LockHandle::release).isPresent();
	}

	@Test
	void releasingWriteLockWhileHoldingReadLockDowngradesLock() {
		this.write.lock();
		this.read.lock();
		assertThat(otherCanRead()).isFalse();
		this.write.unlock();
		assertThat(otherCanRead()).isTrue();
		this.cluster.time().advance(Duration.ofMinutes(2));
		assertThat(otherCanWrite()).isFalse();
		assertThatIllegalStateException().isThrownBy(this.write::lock).withMessageContaining("upgrade");
		this.read.unlock();
		assertThat(otherCanWrite()).isTrue();
	}

	@Test
	void nestedScopeCannotReleaseOrDowngradeLockOfOuterScope() {
		this.redlock.run("a", (outer) -> {
			List<LockRunnable<RuntimeException>> calls = List.of(LockHandle::release, LockHandle::close,
					(lock) -> assertThat(lock.releaseAsync()).isNotNull(), LockHandle::downgrade);
			for (LockRunnable<RuntimeException> call : calls) {
				assertThatIllegalStateException().isThrownBy(() -> this.redlock.run("a", call))
					.withMessageContaining("another scope");
				assertThat(otherCanRead()).isFalse();
			}
			outer.downgrade();
			assertThat(otherCanRead()).isTrue();
			outer.release();
			assertThat(otherCanWrite()).isTrue();
		});
	}

	@Test
	void downgradesOnlyWhenLastWriteHoldEnds() {
		this.redlock.run("a", (lock) -> {
			this.write.lock();
			this.read.lock();
			this.write.unlock();
			assertThat(otherCanRead()).isFalse();
		});
		assertThat(otherCanRead()).isTrue();
		assertThat(otherCanWrite()).isFalse();
		this.read.unlock();
	}

	@Test
	void releasingReadLockKeepsWriteLock() {
		this.write.lock();
		this.read.lock();
		this.read.unlock();
		assertThat(otherCanRead()).isFalse();
		this.write.unlock();
		assertThat(otherCanWrite()).isTrue();
	}

	@Test
	void unlockFailsWhenThreadHoldsLockInOtherMode() {
		this.read.lock();
		assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(this.write::unlock);
		assertThat(otherCanWrite()).isFalse();
		this.read.unlock();
		this.write.lock();
		assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(this.read::unlock);
		assertThat(otherCanRead()).isFalse();
		this.write.unlock();
	}

	@Test
	void reentryAndDowngradeBypassWaitingWriter() {
		this.write.lock();
		CompletableFuture<LockHandle> writer = this.other.acquireAsync("a", WAIT);
		this.cluster.time().advance(Duration.ofSeconds(1));
		assertThat(this.read.tryLock()).isTrue();
		this.write.unlock();
		assertThat(this.read.tryLock()).isTrue();
		this.read.unlock();
		this.cluster.time().advance(Duration.ofSeconds(1));
		assertThat(writer).isNotDone();
		this.read.unlock();
		this.cluster.time().advance(Duration.ofSeconds(10));
		assertThat(writer).isCompleted();
	}

	@Test
	void upgradeFailsImmediatelyAndKeepsReadLock() {
		this.read.lock();
		Duration before = this.cluster.time().elapsed();
		assertThatIllegalStateException().isThrownBy(this.write::tryLock)
			.withMessageContaining("Cannot upgrade the read lock on [a]");
		assertThatIllegalStateException().isThrownBy(() -> this.redlock.using("a", (lock) -> 1))
			.withMessageContaining("Cannot upgrade");
		assertThat(this.cluster.time().elapsed()).isEqualTo(before);
		assertThat(otherCanWrite()).isFalse();
		this.read.unlock();
	}

	@Test
	void failedUpgradeOfOneResourceLeavesNoHoldOnAnother() {
		this.read.lock();
		this.redlock.run("b", (lock) -> assertThatIllegalStateException()
			.isThrownBy(() -> this.redlock.run(List.of("a", "b"), WAIT, LockHandle::ensureValid)));
		this.read.unlock();
		assertThat(this.other.tryAcquire("b")).isPresent();
	}

	@Test
	void failedDowngradeIsReportedByBothUnlocks() {
		this.write.lock();
		this.read.lock();
		this.cluster.nodes().forEach((node) -> node.hold("a", "theirs", Duration.ofMinutes(1)));
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.write::unlock);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(this.read::unlock);
	}

	@Test
	void lockOnSeveralResourcesStaysExclusiveUntilReaderUnlocks() {
		this.redlock.run(List.of("a", "b"), LockOptions.defaults(), (lock) -> this.read.lock());
		assertThat(otherCanRead()).isFalse();
		this.read.unlock();
		assertThat(otherCanWrite()).isTrue();
	}

	@Test
	void rejectsOptionsThatCannotBeHonored() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.redlock.getReadWriteLock("a", READ));
		assertThatIllegalArgumentException().isThrownBy(() -> this.redlock.getLock("a", WAIT))
			.withMessageContainingAll("waitTime = 1m", "tryLock");
	}

}
