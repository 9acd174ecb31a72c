/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.List;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a lock survives whatever the quorum survives, but no more. */
class LockRepairTests {

	private static final Duration TTL = Duration.ofSeconds(30);

	private static final LockOptions RENEWED = LockOptions.builder().ttl(TTL).autoExtend(true).build();

	private final FakeCluster cluster = new FakeCluster(3);

	private final Redlock redlock = this.cluster.client();

	private final Redlock other = this.cluster.client();

	private void advance(int seconds) {
		this.cluster.time().advance(Duration.ofSeconds(seconds));
	}

	/** Acquire a lock while node 0 is down, and then bring that node back. */
	private LockHandle acquireOnBareQuorum(LockOptions options) {
		this.cluster.node(0).refuse(true);
		LockHandle lock = this.redlock.acquire("a", options);
		this.cluster.node(0).refuse(false);
		advance(3);
		return lock;
	}

	private boolean isFree() {
		return this.other.tryAcquire(List.of("a"), LockOptions.defaults()).isPresent();
	}

	@Test
	void renewedLockSurvivesRollingRestart() {
		LockHandle lock = this.redlock.acquire("a", RENEWED);
		for (FakeLockNode node : this.cluster.nodes()) {
			node.refuse(true);
			advance(42);
			node.refuse(false);
		}
		assertThat(lock.release()).isTrue();
	}

	@Test
	void manualExtensionRepairsBareQuorum() {
		LockHandle lock = acquireOnBareQuorum(LockOptions.defaults());
		this.cluster.node(1).refuse(true);
		assertThat(lock.extend().isValid()).isTrue();
	}

	@Test
	void doesNotRepairKeyThatVanishedWhileAnotherNodeIsDown() {
		LockHandle lock = acquireOnBareQuorum(RENEWED);
		advance(10);
		this.cluster.node(0).wipe();
		this.cluster.node(1).wipe();
		this.other.acquire("a").release();
		this.cluster.node(1).refuse(true);
		advance(30);
		assertThat(lock.isValid()).isFalse();
	}

}
