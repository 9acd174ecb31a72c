/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a TTL is long enough for the expected response time. Thread-safe.
 */
public final class TtlValidator {

	private static final int MIN_TIMEOUTS_PER_TTL = 3;

	/**
	 * Limits the log output if an application computes many different TTLs.
	 */
	private static final int MAX_WARNINGS = 20;

	private static final Logger logger = LoggerFactory.getLogger(TtlValidator.class);

	private final Duration shortTtl;

	private final Set<Duration> tooShort = ConcurrentHashMap.newKeySet();

	TtlValidator(Duration responseTime) {
		this.shortTtl = responseTime.multipliedBy(MIN_TIMEOUTS_PER_TTL);
	}

	public void warnIfShort(Duration ttl) {
		if (ttl.compareTo(this.shortTtl) < 0 && this.tooShort.size() < MAX_WARNINGS && this.tooShort.add(ttl)) {
			logger.warn(
					"TTL {}ms is less than {}ms, so a slow node can cause the lock to be lost. Use a TTL of at least 5s with"
							+ " the default timeouts, or set redlock.command-timeout to at most a sixth of the TTL."
							+ " This warning is logged once per TTL.",
					ttl.toMillis(), this.shortTtl.toMillis());
		}
	}

}
