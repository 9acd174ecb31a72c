/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.adapter;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.TestClients;
import org.junit.jupiter.api.Test;

import org.springframework.integration.support.locks.DistributedLock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests for {@link RedlockLockRegistry}. */
class RedlockLockRegistryTests {

	@Test
	void reentryFailsOnceAfterExpiry() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster
			.client((builder) -> builder.defaultOptions(LockOptions.builder().maxHold(Duration.ofSeconds(30)).build()));
		Lock lock = new RedlockLockRegistry(redlock, "shop").obtain("expiring");
		lock.lock();
		cluster.time().advance(Duration.ofMinutes(1));
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::tryLock);
		assertThat(lock.tryLock()).isTrue();
		lock.unlock();
	}

	@Test
	void lockWithTtlIsRenewedUntilItIsUnlocked() {
		FakeCluster cluster = new FakeCluster(3);
		try (DefaultRedlock redlock = cluster.client()) {
			DistributedLock lock = new RedlockLockRegistry(redlock, "orders").obtain("1");
			lock.lock(Duration.ofSeconds(5));
			cluster.time().advance(Duration.ofMinutes(1));
			assertThat(cluster.holding("orders:1")).isEqualTo(3);
			lock.unlock();
		}
	}

	@Test
	void tryLockUsesGivenWaitTimeAndTtl() throws InterruptedException {
		FakeCluster cluster = new FakeCluster(1);
		cluster.node(0).hold("orders:1", "other-client", Duration.ofSeconds(6));
		DistributedLock lock = new RedlockLockRegistry(cluster.client(), "orders").obtain("1");
		assertThat(lock.tryLock(2, TimeUnit.SECONDS)).isFalse();
		assertThat(lock.tryLock(Duration.ofSeconds(3), Duration.ofSeconds(9))).isFalse();
		assertThat(cluster.time().elapsed()).hasSeconds(5);
		assertThat(lock.tryLock(Duration.ofSeconds(3), Duration.ofSeconds(9))).isTrue();
		Duration ttl = CurrentLock.get().ttl();
		lock.unlock();
		assertThat(ttl).hasSeconds(9);
	}

	@Test
	void reentryExtendsLockAndDetectsDeletedKeys() {
		AtomicLong nodeClock = new AtomicLong();
		try (DefaultRedlock redlock = TestClients.builder()
			.nodes(new InMemoryNodes(nodeClock::get).newNodes())

			.assemble()) {
			Lock lock = new RedlockLockRegistry(redlock, "shop").obtain("leader");
			lock.lock();
			for (int heartbeat = 0; heartbeat < 3; heartbeat++) {
				nodeClock.addAndGet(redlock.defaultOptions().ttl().orElseThrow().toNanos() / 2);
				assertThat(lock.tryLock()).isTrue();
				lock.unlock();
			}
			nodeClock.addAndGet(redlock.defaultOptions().ttl().orElseThrow().toNanos());
			assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::tryLock);
			assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::unlock);
		}
	}

}
