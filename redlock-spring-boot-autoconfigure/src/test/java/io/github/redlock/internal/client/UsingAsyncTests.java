/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.scope.SingleResultContract;
import io.github.redlock.support.FakeLockNode;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests {@code usingAsync}, which holds a lock until the stage of a callback completes.
 */
class UsingAsyncTests extends SingleResultContract {

	private final Redlock redlock = newClient();

	@Override
	protected CompletableFuture<String> start(Variant variant, AsyncWork work) {
		return this.redlock.usingAsync("a", variant.options(), work::apply);
	}

	@Test
	void stopsWaitingForLockWhenFutureTimesOut() {
		assertStopsWaiting((result) -> result.completeExceptionally(new TimeoutException()));
	}

	@Test
	void runningWorkKeepsItsLockWhenFutureTimesOut() {
		CompletableFuture<String> result = start(Variant.DEFAULT);
		settle();
		result.completeExceptionally(new TimeoutException());
		advance(TTL.multipliedBy(2));
		assertThat(this.lock.isValid()).isTrue();
		this.pending.complete("done");
		assertReleasedOnce();
	}

	@Test
	void cancelledUsingAsyncHoldsLockUntilUncancellableStageCompletes() {
		CompletableFuture<String> work = new CompletableFuture<>() {
			@Override
			public CompletableFuture<String> toCompletableFuture() {
				throw new UnsupportedOperationException();
			}
		};
		CompletableFuture<String> result = this.redlock.usingAsync("a", TTL, (lock) -> work);
		settle();
		result.cancel(true);
		settle();
		assertThat(this.cluster.holding("a")).as("keys while the stage is running").isEqualTo(3);
		work.complete("done");
		settle();
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void asyncCallbackIsNotifiedOfLoss() {
		CompletableFuture<String> work = new CompletableFuture<>();
		CompletableFuture<String> result = this.redlock.usingAsync("a", TTL, (lock) -> {
			lock.lost().thenAccept((error) -> work.complete("stopped"));
			return work;
		});
		settle();
		this.cluster.nodes().forEach(FakeLockNode::wipe);
		advance(TTL);
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
			.withCauseInstanceOf(LockLostException.class);
	}

	@Test
	void cancellationRemovesTimersOfWaitingCall() {
		holdElsewhere();
		LockOptions slowRetries = LockOptions.builder().retryDelay(Duration.ofMinutes(1)).build();
		CompletableFuture<String> result = this.redlock.usingAsync(List.of("a"), slowRetries.withTtl(TTL),
				(lock) -> CompletableFuture.completedFuture("ran"));
		advance(Duration.ofSeconds(1));
		assertThat(this.cluster.time().scheduled()).as("retry and subscription timers").isEqualTo(2);
		result.cancel(true);
		advance(Duration.ofSeconds(20));
		assertThat(this.cluster.time().scheduled()).as("timers after cancellation").isZero();
	}

}
