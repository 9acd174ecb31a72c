/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.ScriptCall;
import io.github.redlock.internal.redis.script.ServerError;

import org.springframework.dao.DataAccessResourceFailureException;

/**
 * Holds the calls for hash slots that a Redis Cluster is moving to another shard. During
 * a move, neither shard runs a script unless it has all of the script's keys, and some
 * keys of a lock request normally do not exist. The calls are therefore sent again, in
 * their order, until the move has ended or they have waited for one second.
 * <p>
 * Thread-safe. Calls are sent without holding this object's monitor.
 */
final class MovingSlots {

	private static final long RETRY_MILLIS = 20;

	private static final long MAX_WAIT_NANOS = Duration.ofSeconds(1).toNanos();

	/** The waiting calls of each slot for which a retry is scheduled or running. */
	private final Map<Integer, List<ScriptCall>> waiting = new ConcurrentHashMap<>();

	private final Consumer<ScriptCall> sender;

	private final LongSupplier clock;

	private final Runnable onProgress;

	MovingSlots(Consumer<ScriptCall> sender, LongSupplier clock, Runnable onProgress) {
		this.sender = sender;
		this.clock = clock;
		this.onProgress = onProgress;
	}

	/** Retry a call that a shard has rejected, or fail it if it has waited too long. */
	void retryLater(ScriptCall call, Throwable error) {
		long now = this.clock.getAsLong();
		call.firstDeferredAt = Objects.requireNonNullElse(call.firstDeferredAt, now);
		if (now - call.firstDeferredAt >= MAX_WAIT_NANOS) {
			ServerError cause = (ServerError.of(error) == ServerError.CLUSTERDOWN) ? ServerError.CLUSTERDOWN
					: ServerError.TRYAGAIN;
			call.fail(new Vote.Failed(FailureReason.UNHEALTHY,
					new DataAccessResourceFailureException(cause.description(), error)));
			return;
		}
		synchronized (this) {
			if (!this.waiting.containsKey(call.slot())) {
				schedule(call.slot());
			}
			this.waiting.computeIfAbsent(call.slot(), (_) -> new ArrayList<>()).add(call);
		}
	}

	/** Queue a call if earlier calls for its slot are waiting, and return whether so. */
	boolean queueBehindEarlierCalls(int slot, ScriptCall call) {
		if (this.waiting.isEmpty()) {
			return false;
		}
		synchronized (this) {
			List<ScriptCall> calls = this.waiting.get(slot);
			return calls != null && calls.add(call);
		}
	}

	/** Schedule another retry for each slot, in case its timer was lost. */
	void afterFullHeap() {
		this.waiting.keySet().forEach(this::schedule);
	}

	private void schedule(int slot) {
		CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
			.execute(() -> retry(slot));
	}

	private void retry(int slot) {
		List<ScriptCall> calls;
		synchronized (this) {
			calls = this.waiting.replace(slot, new ArrayList<>());
		}
		if (calls == null) {
			return;
		}
		try {
			this.onProgress.run();
			calls.forEach(this.sender);
		}
		finally {
			synchronized (this) {
				if (!this.waiting.remove(slot, List.of())) {
					schedule(slot);
				}
			}
		}
	}

}
