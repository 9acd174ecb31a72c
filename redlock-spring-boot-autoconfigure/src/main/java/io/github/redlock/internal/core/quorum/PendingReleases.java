/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.concurrent.CoalescingTimer;
import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import org.slf4j.Logger;

/**
 * Retries the releases that one node has not confirmed. Each release is resent until the
 * node confirms it or the lock's keys have expired. Without these retries, a broken
 * connection would leave a key on the node for a full TTL.
 * <p>
 * Releases are sent in batches to avoid overloading a recovering node. If more than
 * {@value #MAX_PENDING} releases are pending, the oldest ones are dropped and a warning
 * is logged.
 * <p>
 * Thread-safe. Requests are sent without holding this object's monitor.
 */
final class PendingReleases {

	static final int MAX_PENDING = 10_000;

	static final int BATCH = 100;

	static final long MAX_BACKOFF_NANOS = Duration.ofSeconds(2).toNanos();

	private static final Logger logger = BackgroundLogger.of(PendingReleases.class);

	private final String name;

	private final int node;

	private final TimeSource time;

	private final Sender sender;

	private final BooleanSupplier available;

	private final CoalescingTimer timer;

	@GuardedBy("this")
	private final SequencedMap<LockValue, Pending> pending = new LinkedHashMap<>();

	/** Whether a batch of releases has been sent and is still awaiting responses. */
	@GuardedBy("this")
	private boolean sending;

	@GuardedBy("this")
	private long backoffNanos;

	@GuardedBy("this")
	private long dropped;

	PendingReleases(String name, int node, TimeSource time, Sender sender, BooleanSupplier available) {
		this.name = name;
		this.node = node;
		this.time = time;
		this.sender = sender;
		this.available = available;
		this.timer = new CoalescingTimer(time::schedule, () -> {
			if (available.getAsBoolean()) {
				resend();
			}
		});
	}

	/**
	 * Add a release that has failed or was not sent because the node is unavailable.
	 */
	synchronized void add(VotingRound release) {
		LockValue lockValue = release.lockValue;
		if (lockValue.keys[this.node] == null || this.pending.containsKey(lockValue)) {
			return;
		}
		this.pending.put(lockValue, new Pending(release, this.time.nanoTime()));
		if (this.pending.size() > MAX_PENDING) {
			this.pending.pollFirstEntry();
			if (++this.dropped == 1) {
				logger.warn("Redis node {} has more than {} unconfirmed releases. The oldest are no longer retried,"
						+ " and their keys remain until they expire", this.name, MAX_PENDING);
			}
		}
		resendLater();
	}

	/**
	 * Remove the releases that have been confirmed or whose keys have expired.
	 */
	synchronized void purge() {
		long now = this.time.nanoTime();
		this.pending.values().removeIf((each) -> each.isObsolete(this.node, now));
	}

	/**
	 * Return whether the node accepts requests, although it has not confirmed the release
	 * of a matching resource.
	 */
	synchronized boolean isBehind(Predicate<String> resources) {
		purge();
		return this.available.getAsBoolean() && this.pending.keySet()
			.stream()
			.anyMatch((value) -> value.request().resources().stream().anyMatch(resources));
	}

	/**
	 * Schedule the next batch of releases. The delay grows for as long as the node
	 * confirms none of them.
	 */
	synchronized void resendLater() {
		if (!this.pending.isEmpty() && this.available.getAsBoolean() && this.timer.set(this.backoffNanos)) {
			this.backoffNanos = NodeHealth.nextBackoff(this.backoffNanos, MAX_BACKOFF_NANOS);
		}
	}

	/** Stop waiting for the batch in flight, which may have been lost. */
	synchronized void afterFullHeap() {
		this.sending = false;
		resendLater();
	}

	/**
	 * Send the next batch of releases immediately, unless a batch is already in flight.
	 */
	void resend() {
		List<Pending> batch = nextBatch();
		if (batch.isEmpty()) {
			return;
		}
		CompletionStage<Void> votes = CompletableFuture
			.allOf(batch.stream().map(this::send).toArray(CompletableFuture<?>[]::new));
		votes.whenComplete((_, _) -> {
			if (endBatch(batch)) {
				resend();
			}
			else {
				resendLater();
			}
		});
	}

	private synchronized List<Pending> nextBatch() {
		if (this.sending) {
			return List.of();
		}
		purge();
		List<Pending> batch = this.pending.values().stream().limit(BATCH).toList();
		for (Pending each : batch) {
			// Move the release to the end of the queue, so that a release that always
			// fails cannot block the others.
			this.pending.putLast(each.lockValue, each);
			each.resent = true;
		}
		if (batch.isEmpty() && this.dropped > 0) {
			logger.info("Redis node {} has confirmed the pending releases; {} were dropped", this.name, this.dropped);
			this.dropped = 0;
		}
		this.sending = !batch.isEmpty();
		return batch;
	}

	private CompletableFuture<Vote> send(Pending release) {
		LockValue lockValue = release.lockValue;
		long keepMillis = TimeUnit.NANOSECONDS.toMillis(release.keepUntil - this.time.nanoTime());
		if (keepMillis <= 0) {
			return this.sender.send(LockCommand.RELEASE, lockValue.request(), lockValue);
		}
		return this.sender.send(release.command, release.request.withTtl(Duration.ofMillis(keepMillis)), lockValue);
	}

	/**
	 * Record that a batch has ended, and return whether the node has confirmed every
	 * release in that batch.
	 */
	private synchronized boolean endBatch(List<Pending> batch) {
		this.sending = false;
		long confirmed = batch.stream().filter((each) -> each.lockValue.keys[this.node] == null).count();
		this.backoffNanos = (confirmed > 0) ? 0 : this.backoffNanos;
		return confirmed == batch.size();
	}

	/**
	 * Sends a release to the node. If the node confirms the release, the sender records
	 * in the {@link LockValue} that the keys are gone.
	 */
	@FunctionalInterface
	interface Sender {

		CompletableFuture<Vote> send(LockCommand command, LockRequest request, LockValue lockValue);

	}

	private static final class Pending {

		private final LockValue lockValue;

		/**
		 * The time until which the holder wanted the resource to remain locked.
		 */
		private final long keepUntil;

		private final LockCommand command;

		private final LockRequest request;

		private final long expiry;

		private boolean resent;

		private Pending(VotingRound release, long now) {
			this.lockValue = release.lockValue;
			this.command = release.command;
			this.request = release.request;
			boolean keeps = release.command != LockCommand.RELEASE && release.command != LockCommand.ROLLBACK;
			this.keepUntil = release.start + (keeps ? release.request.ttl().toNanos() : 0);
			this.expiry = now + this.lockValue.longestTtl.toNanos();
		}

		/**
		 * Return whether the release is no longer needed. If the node never responded to
		 * the request that sets the keys, it may have set them late. In that case, the
		 * release is resent at least once, even after the TTL has elapsed.
		 */
		private boolean isObsolete(int node, long now) {
			LockValue.Keys keys = this.lockValue.keys[node];
			return keys == null || ((this.resent || keys == LockValue.Keys.REQUESTED) && now - this.expiry >= 0);
		}

	}

}
