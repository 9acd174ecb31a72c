/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.fencing;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.concurrent.TimeSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.BadSqlGrammarException;

/**
 * Periodically deletes old rows from the {@link FencingTable}. Tokens are timestamps in
 * microseconds, so the token of a row tells how old it is. This class is thread-safe.
 */
public final class FencingTableCleanup {

	private static final Logger logger = LoggerFactory.getLogger(FencingTableCleanup.class);

	private static final long MAX_INTERVAL_NANOS = Duration.ofHours(1).toNanos();

	private final FencingTable table;

	private final long retentionNanos;

	private final TimeSource time;

	/** Create a cleanup that runs until the given time source is closed. */
	public FencingTableCleanup(FencingTable table, Duration retention, TimeSource time) {
		this.table = table;
		this.retentionNanos = Nanos.of(retention);
		this.time = time;
	}

	/** Schedule the first run, unless the database lacks the required syntax. */
	public void start() {
		try {
			this.table.tryCleanup();
		}
		catch (BadSqlGrammarException ex) {
			logger.warn("Old rows cannot be deleted from the fencing table, because the database rejects SKIP LOCKED."
					+ " Upgrade the database, or regularly delete the rows whose token, a Unix time in microseconds, is"
					+ " older than redlock.fencing.jdbc.retention");
			return;
		}
		catch (RuntimeException ex) {
			logger.debug("Failed to test the cleanup query of the fencing table", ex);
		}
		schedule();
	}

	/** Schedule the next run at a random time, so that instances do not run together. */
	public void schedule() {
		long interval = Math.min(this.retentionNanos, MAX_INTERVAL_NANOS);
		this.time.schedule(ThreadLocalRandom.current().nextLong(interval / 2, interval),
				() -> this.time.execute(this::run));
	}

	private void run() {
		try {
			int deleted = this.table.deleteBelow(this.time.wallClockMicros() - this.retentionNanos / 1000);
			logger.debug("Deleted {} old rows from the fencing table", deleted);
		}
		catch (RuntimeException ex) {
			logger.warn("Failed to delete old rows from the fencing table; retrying later: {}", ex.toString());
		}
		schedule();
	}

}
