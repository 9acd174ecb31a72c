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
 * @param restartQuarantine the length of the {@link RestartPause}, which then applies to
 * every server that has just started. Zero disables the pause
 * @param defaultTtl the client's default TTL, which is the least length
 * @param allowEviction whether the operator accepts that a server can evict held locks
 */
public record ServerPolicy(@Nullable Duration restartQuarantine, Duration defaultTtl, boolean allowEviction) {

	/** Keeps a restart from blocking a job with a lease of ten hours all day. */
	static final Duration MAX_PAUSE_FOR_TTL = Duration.ofMinutes(5);

	boolean pauses() {
		return this.restartQuarantine == null || !this.restartQuarantine.isZero();
	}

	boolean quarantines() {
		return this.restartQuarantine != null && pauses();
	}

	/**
	 * Return the uptime that a restarted server must exceed to grant a lock. The lost
	 * lock on the same resource has probably had the same TTL.
	 */
	Duration pause(Duration ttl) {
		Duration length = (this.restartQuarantine != null && this.restartQuarantine.compareTo(this.defaultTtl) > 0)
				? this.restartQuarantine : this.defaultTtl;
		Duration own = (ttl.compareTo(MAX_PAUSE_FOR_TTL) < 0) ? ttl : MAX_PAUSE_FOR_TTL;
		return (own.compareTo(length) > 0) ? own : length;
	}

}
