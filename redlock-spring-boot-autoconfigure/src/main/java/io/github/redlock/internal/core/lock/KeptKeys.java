/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.function.Supplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.quorum.LockValue;
import io.github.redlock.internal.core.quorum.NodeGroup;
import io.github.redlock.internal.core.quorum.VotingRound;
import org.jspecify.annotations.Nullable;

/**
 * Keeps rivals out while the holder of a lock that a server has lost is still working.
 * The lock itself stays lost, because another client may have held it in the meantime.
 * <p>
 * Suppose that a job needs ten minutes, and the only node restarts without its data. The
 * node's pause ends after one TTL, and another instance would then start the job again.
 * During the pause, this class therefore sets the missing keys, unless another client has
 * them or their release was forced. After the pause, it only extends them. It gives up
 * when too many nodes deny an extension, or still deny a repair at the end of the pause.
 * <p>
 * If the node is down for so long that the lock expires, nothing is sent until a pause
 * begins. The keys then get a new lock value, because the release of the former one can
 * still be on its way.
 * <p>
 * Requests are sent while holding the monitor of the lock, so none follows the release.
 */
final class KeptKeys {

	/** How often a request can be tried in each renewal interval. */
	private static final int TRIES_PER_PERIOD = 4;

	/** A key that denies a repair can expire just before the pause ends. */
	private static final long DENIED_RETRY_NANOS = Duration.ofMillis(200).toNanos();

	private final Object monitor;

	private final NodeGroup nodes;

	private final Supplier<String> values;

	private final LockValue original;

	private final boolean expired;

	private final Duration ttl;

	private final long periodNanos;

	private final Supplier<Duration> timeToKeep;

	@GuardedBy("monitor")
	private @Nullable VotingRound latest;

	@GuardedBy("monitor")
	private @Nullable Cancellable timer;

	@GuardedBy("monitor")
	private boolean stopped;

	@GuardedBy("monitor")
	private long outageSeenAt;

	/**
	 * Create an instance without sending a request.
	 * @param expired whether the lock has expired, and its keys have been released
	 * @param ttl the TTL of the lock, which determines the length of a pause
	 * @param periodNanos the interval between renewals
	 * @param timeToKeep returns the TTL for the next request. Less than a millisecond
	 * ends the requests
	 */
	KeptKeys(Object monitor, LockContext context, LockValue original, boolean expired, Duration ttl, long periodNanos,
			Supplier<Duration> timeToKeep) {
		this.monitor = monitor;
		this.nodes = context.nodes();
		this.values = context.values();
		this.original = original;
		this.expired = expired;
		this.ttl = ttl;
		this.periodNanos = periodNanos;
		this.timeToKeep = timeToKeep;
		this.outageSeenAt = this.nodes.time.nanoTime();
	}

	/** Send a request if one is due, and schedule the next call. */
	void keep() {
		synchronized (this.monitor) {
			Duration wanted = Duration.ofMillis(this.timeToKeep.get().toMillis());
			LockCommand command = this.nodes.hasPause(this.ttl) ? LockCommand.REPAIR : LockCommand.EXTEND;
			VotingRound last = this.latest;
			// During a pause, a key from an old snapshot can deny a repair until it
			// expires.
			boolean denied = last != null && last.isDenied() && (command == LockCommand.EXTEND || isForcedOut(last));
			if (this.stopped || denied || !wanted.isPositive() || (last == null && hasOutlivedOutage(command))) {
				return;
			}
			long interval = this.periodNanos / TRIES_PER_PERIOD;
			this.timer = this.nodes.time.schedule(
					(last != null && last.isDenied()) ? Math.min(interval, DENIED_RETRY_NANOS) : interval, this::keep);
			boolean due = (last == null) ? !this.expired || command == LockCommand.REPAIR
					: !last.isWon() || this.nodes.time.nanoTime() - last.start >= this.periodNanos;
			if (due) {
				LockValue value = (last != null) ? last.lockValue : firstValue();
				VotingRound next = this.nodes.open(command, value.request().withTtl(wanted), value, null);
				this.latest = next;
				this.nodes.sendToAll(next);
			}
		}
	}

	/** A node reports a forced release as a holder without any remaining time. */
	private static boolean isForcedOut(VotingRound repair) {
		return repair.votesOf(Vote.Held.class).stream().anyMatch((vote) -> vote.remaining().isZero());
	}

	/**
	 * Return whether the nodes have been granting locks again for one TTL. Others may
	 * have used the resource since, so a later restart must not bring an expired lock
	 * back.
	 */
	@GuardedBy("monitor")
	private boolean hasOutlivedOutage(LockCommand command) {
		long now = this.nodes.time.nanoTime();
		// The health of a Redis Cluster does not show the outage of a single shard.
		if (command == LockCommand.REPAIR || this.nodes.outageNanos() >= 0
				|| this.nodes.members.stream().anyMatch((member) -> member.node.isSharded())) {
			this.outageSeenAt = now;
		}
		return now - this.outageSeenAt > this.ttl.toNanos();
	}

	private LockValue firstValue() {
		return this.expired ? new LockValue(this.original.request().withValue(this.values.get()),
				this.nodes.time.nanoTime(), this.nodes.members.size()) : this.original;
	}

	/**
	 * Delete the keys.
	 * @param releaseOriginal releases the lock's own value, which readers can share
	 */
	void release(Runnable releaseOriginal) {
		synchronized (this.monitor) {
			stop();
			if (!this.expired) {
				releaseOriginal.run();
			}
			else if (this.latest != null) {
				this.nodes.releaseInBackground(this.latest.lockValue);
			}
		}
	}

	/** Send no further request. */
	void stop() {
		synchronized (this.monitor) {
			this.stopped = true;
			if (this.timer != null) {
				this.timer.cancel();
			}
		}
	}

}
