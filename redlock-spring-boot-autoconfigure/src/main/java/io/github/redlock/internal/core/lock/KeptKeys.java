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
 * when too many nodes deny a request.
 * <p>
 * Requests are sent while holding the monitor of the lock, so none follows the release.
 */
final class KeptKeys {

	/** How often a request can be tried in each renewal interval. */
	private static final int TRIES_PER_PERIOD = 4;

	private final Object monitor;

	private final NodeGroup nodes;

	private final LockValue lockValue;

	private final Duration ttl;

	private final long periodNanos;

	private final Supplier<Duration> timeToKeep;

	@GuardedBy("monitor")
	private @Nullable VotingRound latest;

	@GuardedBy("monitor")
	private @Nullable Cancellable timer;

	@GuardedBy("monitor")
	private boolean stopped;

	/**
	 * Create an instance without sending a request.
	 * @param ttl the TTL of the lock, which determines the length of a pause
	 * @param periodNanos the interval between renewals
	 * @param timeToKeep returns the TTL for the next request. Less than a millisecond
	 * ends the requests
	 */
	KeptKeys(Object monitor, NodeGroup nodes, LockValue lockValue, Duration ttl, long periodNanos,
			Supplier<Duration> timeToKeep) {
		this.monitor = monitor;
		this.nodes = nodes;
		this.lockValue = lockValue;
		this.ttl = ttl;
		this.periodNanos = periodNanos;
		this.timeToKeep = timeToKeep;
	}

	/** Send a request if one is due, and schedule the next call. */
	void keep() {
		synchronized (this.monitor) {
			Duration wanted = Duration.ofMillis(this.timeToKeep.get().toMillis());
			LockCommand command = this.nodes.hasPause(this.ttl) ? LockCommand.REPAIR : LockCommand.EXTEND;
			VotingRound last = this.latest;
			// A repair can still succeed if another restart has denied an extension.
			boolean denied = last != null && last.isDenied()
					&& (last.command == LockCommand.REPAIR || command == LockCommand.EXTEND);
			if (this.stopped || denied || !wanted.isPositive()) {
				return;
			}
			this.timer = this.nodes.time.schedule(this.periodNanos / TRIES_PER_PERIOD, this::keep);
			if (last == null || !last.isWon() || this.nodes.time.nanoTime() - last.start >= this.periodNanos) {
				VotingRound next = this.nodes.open(command, this.lockValue.request().withTtl(wanted), this.lockValue,
						null);
				this.latest = next;
				this.nodes.sendToAll(next);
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
