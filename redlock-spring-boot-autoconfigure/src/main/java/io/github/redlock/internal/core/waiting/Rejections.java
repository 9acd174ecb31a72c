/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.OptionalLong;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * What the nodes have recently told the active waiters of one {@link WaitQueue}. The
 * waiters share these answers, so that they do not all have to ask, as
 * {@link QueuePosition} describes. Thread-safe.
 */
final class Rejections {

	/**
	 * How long a rejection also answers the polls of later waiters. If a notification is
	 * lost, this time plus one default pause must stay below the 500ms for which the
	 * nodes keep a waiter whose turn has come.
	 */
	private static final long REJECTION_NANOS = Duration.ofMillis(100).toNanos();

	/** The ticket of the earliest waiter that the nodes have recently rejected. */
	@GuardedBy("this")
	private long rejectedTicket = Long.MAX_VALUE;

	@GuardedBy("this")
	private long rejectedAt;

	private volatile OptionalLong nextExpiry = OptionalLong.empty();

	/** Record a rejection, unless that of an earlier waiter already implies it. */
	synchronized void record(long ticket, long now) {
		if (!isBehindRejected(ticket, now)) {
			this.rejectedTicket = ticket;
			this.rejectedAt = now;
		}
	}

	synchronized boolean isBehindRejected(long ticket, long now) {
		return this.rejectedTicket < ticket && now - this.rejectedAt < REJECTION_NANOS;
	}

	void recordExpiry(long nanoTime) {
		this.nextExpiry = OptionalLong.of(nanoTime);
	}

	/** Return when the next permit expires, according to the latest rejection. */
	OptionalLong nextExpiry() {
		return this.nextExpiry;
	}

}
