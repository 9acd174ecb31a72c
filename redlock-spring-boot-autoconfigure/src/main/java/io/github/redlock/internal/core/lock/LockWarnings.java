/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.List;

import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.concurrent.RecentWarnings;
import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.options.MessageValues;
import org.slf4j.Logger;

/** Logs the warnings about individual locks, each at most once per hour. Thread-safe. */
public final class LockWarnings {

	static final Duration KEPT_LEASE_DELAY = Duration.ofSeconds(30);

	private static final Logger logger = BackgroundLogger.of(LockWarnings.class);

	private final RecentWarnings labels;

	/** Separate from the labels, which many resources would crowd out. */
	private final RecentWarnings unlabeled;

	private final RecentWarnings blocked;

	private final RecentWarnings expired;

	public LockWarnings(TimeSource time) {
		this.labels = new RecentWarnings(time::nanoTime);
		this.unlabeled = new RecentWarnings(time::nanoTime);
		this.blocked = new RecentWarnings(time::nanoTime);
		this.expired = new RecentWarnings(time::nanoTime);
	}

	/**
	 * Report that a transaction has kept a lease for a long time. The application may
	 * rely on the expiry of that lease, which is renewed while it is kept.
	 */
	void keptLease(String label, List<String> resources) {
		if (label.isEmpty() ? this.unlabeled.add(resources) : this.labels.add(label)) {
			logger.warn(
					"A transaction has kept the lease on {} for {} after its work ended. The transaction may just be long,"
							+ " but it may also have been abandoned, or be waiting for a thread that needs this lock."
							+ " Set 'maxHold' to limit how long the lock is renewed",
					resources, MessageValues.format(KEPT_LEASE_DELAY));
		}
	}

	/** Return whether to warn of a lease that was left to expire. */
	boolean isNewExpiry(String label) {
		return this.expired.add(label);
	}

	/** Report a key that blocks a lock for good, which a skipped call would hide. */
	void keyWithoutExpiry(List<String> resources) {
		if (this.blocked.add(resources)) {
			logger.warn(
					"{} cannot be locked, because a Redis key of that name has no expiry. Delete the key on each"
							+ " node or, if it contains application data, give this lock another name",
					MessageValues.format(resources));
		}
	}

}
