/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.internal.concurrent.BackgroundLogger;
import io.github.redlock.internal.options.LockRules;
import org.slf4j.Logger;

/**
 * Warns once per lock name if a transaction keeps a lease for a long time. The
 * application may rely on the expiry of that lease, which is renewed while it is kept.
 * Thread-safe.
 */
public final class KeptLeaseLog {

	static final Duration DELAY = Duration.ofSeconds(30);

	/** Locks without a label are named by their resources, whose number is unbounded. */
	private static final int MAX_UNLABELED = 20;

	private static final Logger logger = BackgroundLogger.of(KeptLeaseLog.class);

	private final Set<String> labels = ConcurrentHashMap.newKeySet();

	private final Set<List<String>> unlabeled = ConcurrentHashMap.newKeySet();

	void log(String label, List<String> resources) {
		if (label.isEmpty() ? this.unlabeled.size() < MAX_UNLABELED && this.unlabeled.add(resources)
				: this.labels.add(label)) {
			logger.warn(
					"A transaction has kept the lease on {} for {} after its work ended. The transaction may just be long,"
							+ " but it may also have been abandoned, or be waiting for a thread that needs this lock."
							+ " Set 'maxHold' to limit how long the lock is renewed",
					resources, LockRules.format(DELAY));
		}
	}

}
