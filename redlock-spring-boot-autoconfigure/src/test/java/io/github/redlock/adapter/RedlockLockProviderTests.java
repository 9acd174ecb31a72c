/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.adapter;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.TestClients;
import io.github.redlock.test.InMemoryLocks;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests the behavior that ShedLock's provider contract test does not cover. */
class RedlockLockProviderTests {

	@Test
	void usesHoldTimesFromShedLockInsteadOfDefaults() {
		FakeCluster cluster = new FakeCluster(3);
		LockOptions defaults = LockOptions.builder().maxHold(Duration.ofMinutes(5)).build();
		try (DefaultRedlock redlock = cluster.client((builder) -> builder.defaultOptions(defaults))) {
			SimpleLock lock = new RedlockLockProvider(redlock)
				.lock(new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO))
				.orElseThrow();
			cluster.time().advance(Duration.ofMinutes(50));
			assertThat(CurrentLock.get().isValid()).isTrue();
			lock.unlock();
		}
	}

	@Test
	void lockIsNotRenewedBeyondLockAtMostFor() {
		FakeCluster cluster = new FakeCluster(3);
		try (DefaultRedlock redlock = cluster.client()) {
			SimpleLock lock = new RedlockLockProvider(redlock)
				.lock(new LockConfiguration(Instant.now(), "job", Duration.ofSeconds(5), Duration.ZERO))
				.orElseThrow();
			cluster.time().advance(Duration.ofSeconds(6));
			assertThat(cluster.holding("job")).isZero();
			lock.unlock();
		}
	}

	@ParameterizedTest
	@CsvSource({ "0,10,true", "10,0,false" })
	void extensionReplacesBothHoldTimes(int firstMinutes, int nextMinutes, boolean heldAfterUnlock) {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			SimpleLock extended = new RedlockLockProvider(locks.getRedlock())
				.lock(new LockConfiguration(Instant.now(), "job", Duration.ofMinutes(20),
						Duration.ofMinutes(firstMinutes)))
				.flatMap((lock) -> lock.extend(Duration.ofHours(1), Duration.ofMinutes(nextMinutes)))
				.orElseThrow();
			Duration validity = CurrentLock.get().remainingValidity();
			extended.unlock();
			assertThat(validity).isBetween(Duration.ofMinutes(50), Duration.ofHours(1));
			assertThat(locks.isHeld("job")).isEqualTo(heldAfterUnlock);
		}
	}

	/** An extension that has timed out can still succeed in the background. */
	@Test
	void extendsLockAfterEarlierExtensionTimedOut() {
		try (DefaultRedlock redlock = TestClients.builder()
			.nodes(new InMemoryNodes(System::nanoTime).newNodes())
			.assemble()) {
			SimpleLock lock = new RedlockLockProvider(redlock)
				.lock(new LockConfiguration(Instant.now(), "job", Duration.ofSeconds(30), Duration.ZERO))
				.orElseThrow();
			LockHandle handle = CurrentLock.get().extend(Duration.ofHours(1));
			Optional<SimpleLock> extended = lock.extend(Duration.ofHours(1), Duration.ZERO);
			assertThat(handle.isValid()).isTrue();
			extended.orElseThrow().unlock();
		}
	}

	@Test
	void failedExtensionLeavesNoLockOnThread() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			SimpleLock lock = lockJob(locks.getRedlock());
			locks.free("job");
			assertThat(lock.extend(Duration.ofHours(1), Duration.ZERO)).isEmpty();
			assertThat(CurrentLock.find()).isEmpty();
		}
	}

	@Test
	void unlockDuringOutageDoesNotFailJobAndLeavesNoLockOnThread() {
		FakeCluster cluster = new FakeCluster(3);
		SimpleLock lock = lockJob(cluster.client());
		cluster.nodes().forEach((node) -> node.refuse(true));
		lock.unlock();
		assertThat(CurrentLock.find()).isEmpty();
	}

	private static SimpleLock lockJob(Redlock redlock) {
		return new RedlockLockProvider(redlock)
			.lock(new LockConfiguration(Instant.now(), "job", Duration.ofMinutes(1), Duration.ZERO))
			.orElseThrow();
	}

	@Test
	void extensionThatTimesOutIsNeitherSuccessNorLoss() {
		// No node replies, because the virtual time stands still.
		LockHandle lock = new FakeCluster(3).client().acquire("job", Duration.ofMinutes(1));
		assertThatExceptionOfType(RedlockException.class)
			.isThrownBy(() -> Extensions.extend(lock, Duration.ofHours(1), Duration.ZERO))
			.withMessageContaining("remains valid");
		assertThat(lock.isValid()).isTrue();
	}

	@Test
	@Tag("long")
	void extensionWithoutQuorumFailsAndKeepsLock() {
		FakeCluster cluster = new FakeCluster(3);
		SimpleLock lock = new RedlockLockProvider(cluster.client())
			.lock(new LockConfiguration(Instant.now(), "job", Duration.ofMinutes(1), Duration.ZERO))
			.orElseThrow();
		cluster.nodes().forEach(FakeLockNode::freeze);
		assertThatExceptionOfType(RedlockException.class)
			.isThrownBy(() -> lock.extend(Duration.ofHours(1), Duration.ZERO))
			.withMessageContaining("no quorum");
		assertThat(CurrentLock.get().isValid()).isTrue();
		lock.unlock();
	}

	@Test
	void newLockReplacesExpiredLockThatWasNeverUnlocked() {
		FakeCluster cluster = new FakeCluster(3);
		try (DefaultRedlock redlock = cluster.client()) {
			RedlockLockProvider provider = new RedlockLockProvider(redlock);
			LockConfiguration job = new LockConfiguration(Instant.now(), "job", Duration.ofSeconds(5), Duration.ZERO);
			assertThat(provider.lock(job)).isPresent();
			cluster.time().advance(Duration.ofSeconds(10));
			SimpleLock lock = provider.lock(job).orElseThrow();
			redlock.run("job", (reentered) -> assertThat(reentered.isValid()).isTrue());
			lock.unlock();
			assertThat(CurrentLock.find()).isEmpty();
		}
	}

}
