/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.github.redlock.internal.core.concurrent.RecentWarnings;
import io.github.redlock.internal.core.options.MessageValues;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.QueryTimeoutException;

/**
 * Logs the exception that prevented a transaction from storing its fencing token. The
 * application may never see that exception: after an error, PostgreSQL fails all further
 * statements with "current transaction is aborted". One problem can make every call fail,
 * so each kind of failure is logged at most once per minute, apart from the first timeout
 * at each row. This class is thread-safe.
 */
final class FencingFailureLog {

	static final long INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

	private static final Logger logger = LoggerFactory.getLogger(FencingFailureLog.class);

	private final LongSupplier clock;

	private final RecentWarnings timeouts;

	/** When each kind of failure may be logged again, by exception type and SQL error. */
	private final Map<String, Limit> limits = new ConcurrentHashMap<>();

	FencingFailureLog(LongSupplier clock) {
		this.clock = clock;
		this.timeouts = new RecentWarnings(clock);
	}

	void log(RuntimeException failure) {
		long now = this.clock.getAsLong();
		String kind = failure.getClass().getName() + ((failure.getCause() instanceof SQLException cause)
				? cause.getSQLState() + cause.getErrorCode() : "");
		Limit limit = this.limits.computeIfAbsent(kind, (_) -> new Limit(new AtomicLong(now), new AtomicInteger()));
		long next = limit.nextAt.get();
		// The message of a timeout has the key of the row, which an operator needs.
		boolean newRow = (failure instanceof QueryTimeoutException || failure instanceof CannotAcquireLockException)
				&& this.timeouts.add(String.valueOf(failure.getMessage()));
		if ((now - next < 0 && !newRow) || !limit.nextAt.compareAndSet(next, now + INTERVAL_NANOS)) {
			limit.omitted.incrementAndGet();
			return;
		}
		int earlier = limit.omitted.getAndSet(0);
		logger.warn("Failed to fence a transaction, which will be rolled back: {}{}", MessageValues.describe(failure),
				(earlier > 0) ? " (" + earlier + " similar failures were not logged)" : "");
	}

	private record Limit(AtomicLong nextAt, AtomicInteger omitted) {
	}

}
