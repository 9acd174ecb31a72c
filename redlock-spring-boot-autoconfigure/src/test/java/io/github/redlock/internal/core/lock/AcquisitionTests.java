/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link Acquisition}. */
class AcquisitionTests {

	private final VirtualTime time = new VirtualTime();

	private Acquisition acquisition() {
		LockContext context = LockFixtures.context(List.of(new FakeLockNode("node", this.time)), this.time);
		return new Acquisition(context, List.of("a"), LockFixtures.settings(LockOptions.builder()),
				new AcquisitionResult(context, List.of("a"), ""), null);
	}

	/**
	 * When an acquisition is aborted, the timer thread may process the abort before the
	 * waiting thread wakes up. The waiting thread must still see that the acquisition has
	 * completed. Otherwise, that thread would block forever.
	 */
	@Test
	void waitingThreadSeesCompletionAlreadyProcessedByTimer() {
		Acquisition acquisition = acquisition();
		acquisition.advance();
		assertThat(acquisition.isReady()).isFalse();
		acquisition.abort(Reason.CLOSED, "simulated shutdown");
		assertThat(acquisition.advance()).as("timer sees the completion first").isTrue();
		assertThat(acquisition.isReady()).isTrue();
	}

	/**
	 * A waiter without a time limit schedules no retries while it is queued behind other
	 * waiters. Once it reaches the head of the queue, the waiter must start polling.
	 * Polling is required because a delayed release only lets the key expire and does not
	 * notify waiters.
	 */
	@Test
	void waiterAcquiresAfterDelayedReleaseWithoutNotification() {
		FakeCluster cluster = new FakeCluster(3);
		DefaultRedlock redlock = cluster.client();
		Duration ttl = Duration.ofSeconds(10);
		LockOptions unlimitedRetries = LockOptions.builder().retryCount(-1).build();
		LockHandle holder = redlock.acquire("a", ttl);
		CompletableFuture<LockHandle> first = redlock.acquireAsync(List.of("a"), unlimitedRetries.withTtl(ttl));
		CompletableFuture<LockHandle> second = redlock.acquireAsync(List.of("a"), unlimitedRetries.withTtl(ttl));
		cluster.time().advance(Duration.ofMillis(1));
		holder.release();
		cluster.time().advance(Duration.ofMillis(1));
		first.getNow(null).releaseAfter(Duration.ofSeconds(1));
		cluster.time().advance(Duration.ofSeconds(1));
		assertThat(second).isNotDone();
		cluster.time().advance(Duration.ofMillis(50));
		assertThat(second).isCompleted();
	}

}
