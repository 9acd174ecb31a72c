/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.fencing;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.dao.OptimisticLockingFailureException;

/**
 * Logs why transactions could not be fenced. Some databases reject all further statements
 * of such a transaction, so its caller can get a different exception. Stale snapshots are
 * logged only once per minute, because most contended calls can fail that way.
 * Thread-safe.
 */
final class FencingFailureLog {

	static final long INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

	private static final Logger logger = LoggerFactory.getLogger(FencingFailureLog.class);

	private final LongSupplier clock;

	private final AtomicLong nextAt;

	private final AtomicInteger omitted = new AtomicInteger();

	FencingFailureLog(LongSupplier clock) {
		this.clock = clock;
		this.nextAt = new AtomicLong(clock.getAsLong());
	}

	void log(RuntimeException failure) {
		boolean stale = failure instanceof OptimisticLockingFailureException;
		if (stale && !claimInterval()) {
			this.omitted.incrementAndGet();
			return;
		}
		int earlier = stale ? this.omitted.getAndSet(0) : 0;
		logger.warn("Failed to fence a transaction, which will be rolled back: {}{}", failure.toString(),
				(earlier > 0) ? " (" + earlier + " similar failures were not logged)" : "");
	}

	private boolean claimInterval() {
		long now = this.clock.getAsLong();
		long next = this.nextAt.get();
		return now - next >= 0 && this.nextAt.compareAndSet(next, now + INTERVAL_NANOS);
	}

}
