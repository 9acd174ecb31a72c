/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import org.slf4j.Logger;

/**
 * Counts the attempts that one node has not answered, and decides when that node is too
 * far behind to receive more.
 * <p>
 * Callers do not wait for a slow minority, so nothing else limits its requests. Suppose
 * that two nodes grant 4,000 locks per second, and that the third can answer for only
 * 1,000. That node never times out, because it keeps responding, and its requests would
 * fill the heap.
 * <p>
 * Thread-safe.
 */
final class Backlog {

	/**
	 * Five times the number at which {@code AdmissionControl} makes attempts wait for a
	 * majority, so that only a minority can reach this limit, even in a burst. Small and
	 * large requests each have this limit, at which they take about 20 MB with short
	 * names.
	 */
	static final int MAX_ATTEMPTS = 5000;

	private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

	private static final Logger logger = BackgroundLogger.of(Backlog.class);

	static final Vote SKIPPED = new Vote.Failed(FailureReason.DOWN,
			new IllegalStateException("skipped, because it has too many unanswered requests"));

	private final String node;

	private final TimeSource time;

	private final AtomicInteger small = new AtomicInteger();

	private final AtomicInteger large = new AtomicInteger();

	private final AtomicLong nextWarningAt;

	Backlog(String node, TimeSource time) {
		this.node = node;
		this.time = time;
		this.nextWarningAt = new AtomicLong(time.nanoTime());
	}

	void attemptSent(LockRequest request) {
		counter(request.isLarge()).addAndGet(request.weight());
	}

	void attemptEnded(LockRequest request) {
		counter(request.isLarge()).addAndGet(-request.weight());
	}

	private AtomicInteger counter(boolean large) {
		return large ? this.large : this.small;
	}

	/** Return the total weight of either the large requests or the small ones. */
	int size(boolean large) {
		return counter(large).get();
	}

	/**
	 * Return whether the node has too many requests of the same size as the given one.
	 */
	boolean isFullFor(LockRequest request) {
		return size(request.isLarge()) >= MAX_ATTEMPTS;
	}

	/**
	 * Return whether the node has room for the keys that it has missed. Under constant
	 * load, each reply takes the backlog just below its limit, and repairs at those
	 * moments would double the node's queue.
	 */
	boolean hasCaughtUp(LockRequest request) {
		return size(request.isLarge()) < MAX_ATTEMPTS / 2;
	}

	/**
	 * Report that the node is not asked to set the keys of a lock, and return its vote.
	 */
	Vote skipLock() {
		long now = this.time.nanoTime();
		long due = this.nextWarningAt.get();
		if (now - due >= 0 && this.nextWarningAt.compareAndSet(due, now + WARNING_INTERVAL_NANOS)) {
			logger.warn("Redis node {} has too many unanswered lock requests, so new locks skip it until it catches up."
					+ " These locks tolerate fewer node failures. Check the latency of the server, its network and its replicas",
					this.node);
		}
		return SKIPPED;
	}

}
