/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import io.github.redlock.internal.concurrent.Nanos;

/**
 * Decides when to send the next batch while earlier batches are in flight. Small batches
 * reduce the time that a call waits, and large batches reduce the CPU time per call.
 * <p>
 * The interval between batches is a fraction of the shortest recent round trip, plus the
 * time by which the latest round trip was longer. That additional time shows that the
 * client or the server is busy. All times are in nanoseconds. Not thread-safe.
 */
final class Pacing {

	private static final int BATCHES_PER_ROUND_TRIP = 8;

	private static final long MIN_INTERVAL = 200_000;

	/** Lets the shortest round trip grow slowly, in case the network has changed. */
	private static final int GROWTH_DIVISOR = 256;

	private long shortestRoundTrip = Nanos.FOREVER;

	private long interval = MIN_INTERVAL;

	private long lastSentAt;

	void recordBatch(long now) {
		this.lastSentAt = now;
	}

	void recordRoundTrip(long roundTrip) {
		this.shortestRoundTrip = Math.min(roundTrip, this.shortestRoundTrip + this.shortestRoundTrip / GROWTH_DIVISOR);
		long busy = roundTrip - this.shortestRoundTrip;
		this.interval = Math.max(this.shortestRoundTrip / BATCHES_PER_ROUND_TRIP + busy, MIN_INTERVAL);
	}

	/**
	 * Return the time until the next batch is due, which is negative if it is overdue.
	 */
	long delay(long now) {
		return this.interval - (now - this.lastSentAt);
	}

}
