/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests for {@link LockHandle#downgrade()}. */
class DowngradeTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private static final List<String> A = List.of("a");

	/**
	 * Options for an exclusive lock with a long retry delay. The delay ensures that
	 * waiters acquire the lock through a release notification or a handoff rather than by
	 * polling.
	 */
	private static final LockOptions WRITE = LockOptions.builder()
		.waitTime(Duration.ofMinutes(1))
		.retryDelay(Duration.ofSeconds(5))
		.autoExtend(true)
		.build();

	private static final LockOptions READ = WRITE.toBuilder().mode(LockMode.READ).build();

	private final FakeCluster cluster = new FakeCluster(3);

	private final Redlock redlock = this.cluster.client();

	private CompletableFuture<LockHandle> waiter(Redlock client, LockOptions options) {
		CompletableFuture<LockHandle> waiter = client.acquireAsync(A, options.withTtl(TTL));
		advance(5);
		return waiter;
	}

	private void advance(long millis) {
		this.cluster.time().advance(Duration.ofMillis(millis));
	}

	@Test
	void admitsOnlyReadersQueuedAheadOfFirstWriter() {
		LockHandle lock = this.redlock.acquire(A, WRITE.withTtl(TTL));
		CompletableFuture<LockHandle> local = waiter(this.redlock, READ);
		CompletableFuture<LockHandle> remote = waiter(this.cluster.client(), READ);
		CompletableFuture<LockHandle> writer = waiter(this.cluster.client(), WRITE);
		CompletableFuture<LockHandle> late = waiter(this.cluster.client(), READ);
		assertThat(lock.downgrade().mode()).isEqualTo(LockMode.READ);
		assertThatIllegalStateException().isThrownBy(lock::fencingToken);
		advance(5);
		assertThat(List.of(local, remote)).allMatch(CompletableFuture::isDone);
		local.join().close();
		remote.join().close();
		advance(25_000);
		assertThat(List.of(writer, late)).noneMatch(CompletableFuture::isDone);
		assertThat(lock.release()).isTrue();
		advance(5);
		assertThat(writer).isCompleted();
	}

	@Test
	void downgradedLockIsNotHandedOffToALocalWriter() {
		LockHandle first = this.redlock.acquire(A, WRITE.withTtl(TTL));
		CompletableFuture<LockHandle> second = waiter(this.redlock, WRITE);
		CompletableFuture<LockHandle> reader = waiter(this.redlock, READ);
		CompletableFuture<LockHandle> third = waiter(this.redlock, WRITE);
		first.close();
		advance(5);
		second.join().downgrade();
		advance(5);
		assertThat(reader).isCompleted();
		second.join().close();
		advance(5);
		assertThat(third).isNotDone();
		reader.join().close();
		advance(5);
		assertThat(third).isCompleted();
	}

	@Test
	void releaseDeletesKeyOnNodeThatMissedDowngrade() {
		LockHandle lock = this.redlock.acquire(A, WRITE.withTtl(TTL));
		advance(5);
		this.cluster.node(2).refuse(true);
		lock.downgrade();
		this.cluster.node(2).refuse(false);
		lock.close();
		advance(2000);
		assertThat(this.cluster.nodes()).allMatch((node) -> node.ttlOf("a").isZero());
	}

	@Test
	void downgradedLockLeavesNoQueueEntryOnNodeThatRejectedAcquisition() {
		this.cluster.node(2).hold("a", "previous holder", Duration.ofMillis(5));
		LockHandle lock = this.redlock.acquire(A, WRITE.withTtl(TTL)).downgrade();
		advance(100);
		this.cluster.node(0).refuse(true);
		assertThat(this.cluster.client().tryAcquire("a", LockOptions.builder().mode(LockMode.READ).build()))
			.isPresent();
		lock.close();
		assertThat(this.cluster.node(2).hasQueue("a")).isFalse();
	}

	@Test
	void downgradeDuringAnExtensionKeepsTheLock() {
		LockHandle lock = this.redlock.acquire(A, WRITE.withTtl(TTL));
		this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(20), Duration.ofMillis(20)));
		CompletableFuture<LockHandle> extension = lock.extendAsync(TTL);
		assertThat(lock.downgrade().isValid()).isTrue();
		assertThat(extension).isCompleted();
		assertThat(this.cluster.client().acquire(A, READ.withTtl(TTL)).isValid()).isTrue();
	}

	@Test
	void lockIsLostIfNoQuorumConfirmsTheDowngrade() {
		LockHandle lock = this.redlock.acquire(A, WRITE.withTtl(TTL));
		this.cluster.node(1).refuse(true);
		this.cluster.node(2).refuse(true);
		assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::downgrade);
		advance(5);
		assertThat(lock.isValid()).isFalse();
		assertThat(this.cluster.node(0).ttlOf("a")).isZero();
	}

	@Test
	void interruptedDowngradeContinuesInTheBackground() {
		LockHandle lock = this.redlock.acquire(A, WRITE.withTtl(TTL));
		CompletableFuture<LockHandle> reader = waiter(this.cluster.client(), READ);
		Thread.currentThread().interrupt();
		lock.downgrade();
		assertThat(Thread.interrupted()).isTrue();
		advance(5);
		assertThat(reader).isCompleted();
	}

	@Test
	void rejectsDowngradeOfPermitMultiResourceLockAndReleasedLock() {
		LockHandle permit = this.redlock.acquire(A, LockOptions.builder().ttl(TTL).permits(2).build());
		LockHandle several = this.redlock.acquire(List.of("b", "c"), WRITE.withTtl(TTL));
		for (LockHandle lock : List.of(permit, several)) {
			assertThatIllegalStateException().isThrownBy(lock::downgrade).withMessageContaining("single resource");
			assertThat(lock.release()).isTrue();
		}
		LockHandle released = this.redlock.acquire(A, WRITE.withTtl(TTL));
		released.close();
		assertThatIllegalStateException().isThrownBy(released::downgrade).withMessageContaining("released");
	}

}
