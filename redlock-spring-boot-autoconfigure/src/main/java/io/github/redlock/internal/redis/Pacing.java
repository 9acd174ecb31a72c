/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import io.github.redlock.internal.core.concurrent.Nanos;

/**
 * Decides when to send the next batch while earlier batches are in flight. Small batches
 * reduce the time that a call waits, and large batches reduce the CPU time per call.
 * <p>
 * The interval between batches is a fraction of the shortest recent round trip, plus the
 * time by which the latest round trip was longer. That additional time shows that the
 * client or the server is busy.
 * <p>
 * A {@code WAIT} command blocks the connection, so a batch that is sent too soon after it
 * only queues on the server, where its own {@code WAIT} adds to the delay. Such commands
 * therefore have their own interval, which includes the time that the replicas need.
 * <p>
 * All times are in nanoseconds. Not thread-safe.
 */
final class Pacing {

	private static final int BATCHES_PER_ROUND_TRIP = 8;

	private static final long MIN_INTERVAL = 200_000;

	/** Lets the shortest round trip grow slowly, in case the network has changed. */
	private static final int GROWTH_DIVISOR = 256;

	private long shortestRoundTrip = Nanos.FOREVER;

	private long interval = MIN_INTERVAL;

	private long intervalAfterWait = MIN_INTERVAL;

	private long lastSentAt;

	void recordBatch(long now) {
		this.lastSentAt = now;
	}

	void recordRoundTrip(long roundTrip, boolean waited) {
		// The delay of the replicas must not be mistaken for a slower network.
		long growth = waited ? 0 : this.shortestRoundTrip / GROWTH_DIVISOR;
		this.shortestRoundTrip = Math.min(roundTrip, this.shortestRoundTrip + growth);
		long busy = roundTrip - this.shortestRoundTrip;
		long next = Math.max(this.shortestRoundTrip / BATCHES_PER_ROUND_TRIP + busy, MIN_INTERVAL);
		if (waited) {
			this.intervalAfterWait = next;
		}
		else {
			this.interval = next;
		}
	}

	/**
	 * Return the time until the next batch is due, which is negative if it is overdue.
	 */
	long delay(long now, boolean afterWait) {
		return (afterWait ? this.intervalAfterWait : this.interval) - (now - this.lastSentAt);
	}

}
