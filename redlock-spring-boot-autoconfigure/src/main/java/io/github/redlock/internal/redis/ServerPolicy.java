/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * How a client treats servers that can lose keys.
 *
 * @param restartQuarantine the minimum uptime of each server. Zero also disables the
 * {@link RestartPause}, and {@code null} leaves only that pause
 * @param defaultTtl the client's default TTL, which is the length of that pause
 * @param allowEviction whether the operator accepts that a server can evict held locks
 */
public record ServerPolicy(@Nullable Duration restartQuarantine, Duration defaultTtl, boolean allowEviction) {

	/** Return the minimum uptime of a server outside a cluster, or zero. */
	Duration quarantine() {
		return (this.restartQuarantine != null) ? this.restartQuarantine : Duration.ZERO;
	}

	/** Return the length of a server's {@link RestartPause}, or zero if it has none. */
	Duration pause(boolean cluster) {
		boolean pauses = this.restartQuarantine == null || (cluster && !this.restartQuarantine.isZero());
		return pauses ? this.defaultTtl : Duration.ZERO;
	}

}
