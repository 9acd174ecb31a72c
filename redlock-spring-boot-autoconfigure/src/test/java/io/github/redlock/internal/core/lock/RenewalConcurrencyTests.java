/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the automatic extension of several locks that are held at the same time. */
class RenewalConcurrencyTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final Duration PERIOD = Duration.ofSeconds(3);

	private static final LockOptions AUTO = LockOptions.builder().autoExtend(true).build();

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

	private final DefaultRedlock redlock = this.cluster.client((builder) -> builder.listener(this.recorder));

	private void advance(Duration duration) {
		this.cluster.time().advance(duration);
	}

	private List<LockHandle> acquire(int count) {
		List<LockHandle> locks = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			locks.add(this.redlock.acquire("lock" + i, AUTO.withTtl(TTL)));
		}
		this.cluster.clearLogs();
		return locks;
	}

	private Stream<String> extensions(int node) {
		return this.cluster.node(node).log().stream().filter((entry) -> entry.startsWith("extend"));
	}

	@Tag("long")
	@Test
	void manyLocksStayValidWhenRenewedCloseToExpiry() {
		DefaultRedlock late = this.cluster.client((builder) -> builder.listener(this.recorder).autoExtendAfter(0.9));
		List<LockHandle> locks = new ArrayList<>();
		for (int i = 0; i < 3000; i++) {
			locks.add(late.acquire("late" + i, AUTO.withTtl(Duration.ofSeconds(3))));
		}
		advance(Duration.ofSeconds(10));
		assertThat(locks).allMatch(LockHandle::isValid);
		assertThat(this.recorder.events("lost")).isEmpty();
	}

	@Test
	void lossOfOneLockDoesNotAffectOtherLocks() {
		List<LockHandle> locks = acquire(3);
		this.cluster.node(0).delete("lock1");
		this.cluster.node(2).delete("lock1");
		advance(PERIOD.plusMillis(1));
		assertThat(locks.get(0).isValid()).isTrue();
		assertThat(locks.get(1).isValid()).isFalse();
		assertThat(locks.get(2).isValid()).isTrue();
		assertThat(this.recorder.events("lost")).containsExactly("lost [lock1]");
		assertThat(this.cluster.holding("lock1")).as("remaining keys of the lost lock").isZero();
	}

	@Test
	void renewalRestoresKeysOnNodeThatLostThem() {
		List<LockHandle> locks = acquire(3);
		this.cluster.node(1).wipe();
		advance(PERIOD.plusMillis(1));
		assertThat(locks)
			.allSatisfy((lock) -> assertThat(this.cluster.holding(lock.resources().get(0), lock.value())).isEqualTo(3));
	}

	@Test
	void renewalRestoresKeysOnSlowNode() {
		List<LockHandle> locks = acquire(3);
		this.cluster.node(1).wipe().latency(Duration.ofMillis(50), Duration.ZERO);
		advance(PERIOD.plusMillis(150));
		assertThat(locks)
			.allSatisfy((lock) -> assertThat(this.cluster.holding(lock.resources().get(0), lock.value())).isEqualTo(3));
	}

	@Test
	void doesNotRestoreKeysWithoutQuorum() {
		acquire(3);
		this.cluster.node(0).wipe();
		this.cluster.node(1).wipe();
		advance(PERIOD.plusMillis(1));
		assertThat(this.recorder.events("lost")).hasSize(3);
		assertThat(this.cluster.node(0).log()).noneMatch((entry) -> entry.startsWith("repair"));
	}

	@Test
	void locksStayValidWhenMinorityOfNodesHangs() {
		List<LockHandle> locks = acquire(3);
		this.cluster.node(2).freeze();
		advance(Duration.ofMinutes(1));
		assertThat(locks).allMatch(LockHandle::isValid);
	}

	@Test
	void retriesRenewalAfterMajorityOfNodesFails() {
		List<LockHandle> locks = acquire(3);
		this.cluster.node(1).failWith(new IllegalStateException("OOM"));
		this.cluster.node(2).failWith(new IllegalStateException("OOM"));
		advance(PERIOD.plusMillis(10));
		this.cluster.node(1).failWith(null);
		advance(Duration.ofSeconds(5));
		assertThat(locks).allMatch(LockHandle::isValid);
		assertThat(this.recorder.events("lost")).isEmpty();
	}

	@Test
	void locksAreLostBeforeTtlExpiresWhenAllNodesHang() {
		List<LockHandle> locks = acquire(3);
		this.cluster.nodes().forEach(FakeLockNode::freeze);
		advance(TTL.minusMillis(92));
		assertThat(locks).noneMatch(LockHandle::isValid);
		assertThat(this.recorder.events("lost")).hasSize(3);
	}

	@Test
	void renewalContinuesAfterOutOfMemoryError() {
		List<LockHandle> locks = acquire(3);
		this.cluster.node(1).throwOnNextExtend(new OutOfMemoryError("simulated failure"));
		advance(PERIOD.plusMillis(1));
		assertThat(locks.get(1).release()).as("release after the error").isTrue();
		advance(Duration.ofMinutes(1));
		assertThat(locks.get(0).isValid()).isTrue();
		assertThat(locks.get(2).isValid()).isTrue();
		assertThat(this.recorder.events("lost")).isEmpty();
		assertThat(this.cluster.holding("lock1")).isZero();
	}

	@Test
	void releasedLockIsNoLongerExtended() {
		List<LockHandle> locks = acquire(3);
		locks.get(1).release();
		this.cluster.clearLogs();
		advance(PERIOD.plusMillis(1));
		assertThat(extensions(0)).containsExactly("extend [lock0]", "extend [lock2]");
		advance(Duration.ofMinutes(1));
		assertThat(this.cluster.holding("lock1")).isZero();
		locks.get(0).release();
		locks.get(2).release();
		this.cluster.clearLogs();
		advance(Duration.ofMinutes(1));
		assertThat(extensions(0)).isEmpty();
		assertThat(this.cluster.time().scheduled()).isZero();
	}

	@Test
	void lockReleasedDuringRenewalStaysReleased() {
		List<LockHandle> locks = acquire(2);
		this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(10), Duration.ofMillis(10)));
		advance(PERIOD.plusMillis(5));
		assertThat(locks.get(0).release()).isTrue();
		advance(Duration.ofMinutes(1));
		assertThat(this.cluster.holding("lock0")).isZero();
		assertThat(locks.get(1).isValid()).isTrue();
		assertThat(this.recorder.events("lost")).isEmpty();
	}

	@Test
	void manualExtensionWaitsForRenewalInFlight() {
		List<LockHandle> locks = acquire(2);
		this.cluster.nodes().forEach((node) -> node.latency(Duration.ofMillis(10), Duration.ofMillis(10)));
		advance(PERIOD.plusMillis(5));
		locks.get(0).extend(Duration.ofSeconds(20));
		assertThat(locks.get(0).remainingValidity()).isGreaterThan(Duration.ofSeconds(19));
		assertThat(this.cluster.node(0).log().stream().filter((entry) -> entry.startsWith("extend")))
			.containsExactly("extend [lock0]", "extend [lock1]", "extend [lock0]");
	}

}
