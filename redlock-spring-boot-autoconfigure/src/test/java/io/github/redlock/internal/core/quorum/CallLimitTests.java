/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.Redlock;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.VoteCallback;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for calls that wait behind the backlog of a node that answers slowly. */
class CallLimitTests {

	/** Five times the default command timeout. */
	private static final Duration LIMIT = Duration.ofSeconds(10);

	private final FakeCluster cluster = new FakeCluster(1);

	private final SlowNode node = new SlowNode();

	private final Redlock redlock = this.cluster.client((builder) -> builder.nodes(List.of(this.node)));

	@BeforeEach
	void connect() {
		this.cluster.time().advance(Duration.ofSeconds(1));
	}

	private void fillBacklog(int requests) {
		for (int i = 0; i < requests; i++) {
			CompletableFuture<?> unused = this.redlock.acquireAsync("other" + i);
		}
	}

	@ParameterizedTest
	@ValueSource(longs = { 0, 3000 })
	void acquisitionEndsAtItsWaitTimePlusTheLimit(long waitMillis) {
		fillBacklog(100);
		Duration waitTime = Duration.ofMillis(waitMillis);
		CompletableFuture<?> call = this.redlock.tryAcquireAsync(List.of("a"),
				LockOptions.builder().waitTime(waitTime).build());
		this.cluster.time().advance(waitTime.plus(LIMIT).minusMillis(1));
		assertThat(call).isNotDone();
		this.cluster.time().advance(Duration.ofMillis(1));
		assertThat(call).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withCauseInstanceOf(NoQuorumException.class)
			.withMessageContaining("too few nodes answered in time");
		this.cluster.time().advance(Duration.ofSeconds(20));
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void backlogWithinTheLimitFailsNoCall() {
		fillBacklog(40);
		CompletableFuture<Optional<LockHandle>> call = this.redlock.tryAcquireAsync(List.of("a"),
				LockOptions.defaults());
		this.cluster.time().advance(LIMIT);
		assertThat(call.getNow(Optional.empty())).isPresent();
	}

	@Test
	void releaseEndsAtTheLimitAndStillReachesTheNode() {
		LockHandle lock = this.redlock.acquire("a");
		fillBacklog(100);
		CompletableFuture<?> release = lock.releaseAsync();
		this.cluster.time().advance(LIMIT);
		assertThat(release).isDone();
		assertThat(this.cluster.holding("a")).isOne();
		this.cluster.time().advance(Duration.ofSeconds(10));
		assertThat(this.cluster.holding("a")).isZero();
	}

	/** Answers one request every 150ms, which is within the command timeout. */
	private final class SlowNode implements LockNode {

		private final FakeLockNode target = CallLimitTests.this.cluster.node(0);

		private long busyUntil = CallLimitTests.this.cluster.time().nanoTime();

		@Override
		public String name() {
			return this.target.name();
		}

		@Override
		public Duration maxDelay() {
			return this.target.maxDelay();
		}

		@Override
		public void send(LockMessage message, VoteCallback callback) {
			VirtualTime time = CallLimitTests.this.cluster.time();
			long delay = Math.max(this.busyUntil - time.nanoTime(), 0) + Duration.ofMillis(150).toNanos();
			this.busyUntil = time.nanoTime() + delay;
			time.schedule(delay, () -> this.target.send(message, callback));
		}

		@Override
		public void close() {
		}

	}

}
