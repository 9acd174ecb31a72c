/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.internal.core.node.LockNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a TTL is long enough for the expected response time and does not exceed
 * {@code redlock.restart-quarantine}. Thread-safe.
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

	private final Duration quarantine;

	TtlValidator(Duration responseTime, List<? extends LockNode> nodes) {
		this.quarantine = nodes.stream()
			.map(LockNode::restartQuarantine)
			.max(Comparator.naturalOrder())
			.orElse(Duration.ZERO);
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

	/**
	 * Reject a TTL that outlasts the quarantine. A minimum hold time is not checked. Its
	 * work has ended, so losing it causes no second holder, whereas a quarantine of that
	 * length could stop all locking for hours.
	 * @throws IllegalArgumentException if the TTL is too long
	 */
	public void rejectIfAboveQuarantine(Duration ttl) {
		if (!this.quarantine.isZero() && ttl.compareTo(this.quarantine) > 0) {
			throw new IllegalArgumentException(describe(ttl));
		}
	}

	private String describe(Duration ttl) {
		return "TTL " + ttl.toMillis() + "ms exceeds redlock.restart-quarantine (" + this.quarantine.toMillis()
				+ "ms), so a node that restarts without its data could grant the lock twice. Reduce the TTL, and let"
				+ " the lock be renewed if its work takes longer. A longer quarantine is also safe, but a restarted"
				+ " node grants no lock for that time";
	}

}
