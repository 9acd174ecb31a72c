/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.reservation;

import java.time.Duration;
import java.time.Instant;

import io.github.redlock.internal.core.node.ReservedPrefixes;

/**
 * The time that a call reserves.
 *
 * @param due the scheduled time, which is the same on all instances
 * @param expiry when the reservation is no longer needed
 * @param now the current time of the scheduler's clock
 */
public record ScheduledTime(Instant due, Instant expiry, Instant now) {

	/** Return the name under which the nodes store the reservation of a resource. */
	String nameFor(String resource) {
		return prefixFor(resource) + this.due;
	}

	static String prefixFor(String resource) {
		return ReservedPrefixes.RESERVATION + resource + "}:";
	}

	Duration lifetime() {
		return Duration.ofMillis(Duration.between(this.now, this.expiry).toMillis());
	}

}
