/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.redis.Pipeline.Outcome;
import io.github.redlock.internal.redis.script.ScriptCall;

/**
 * The releases that a server has answered, but its replicas have not yet acknowledged. A
 * failover would undo these releases, and their resources would stay locked for a whole
 * TTL.
 * <p>
 * The vote on a release does not depend on this acknowledgment. The next {@code WAIT}
 * command on the same connection covers all earlier releases, and one is sent if none has
 * followed within {@link #MAX_DELAY_NANOS 100ms}. Not thread-safe.
 */
final class UnreplicatedReleases {

	static final long MAX_DELAY_NANOS = Duration.ofMillis(100).toNanos();

	private final List<ScriptCall> releases = new ArrayList<>();

	private long dueAt;

	/** Add the releases among the given outcomes that the server has executed. */
	void addAll(List<Outcome> outcomes, long now) {
		if (this.releases.isEmpty()) {
			this.dueAt = now + MAX_DELAY_NANOS;
		}
		for (Outcome outcome : outcomes) {
			if (outcome.call().isRelease() && !(outcome.reply() instanceof Throwable)) {
				this.releases.add(outcome.call());
			}
		}
	}

	/** Return the time until a {@code WAIT} command must be sent. */
	long nanosUntilDue(long now) {
		return this.releases.isEmpty() ? Nanos.FOREVER : this.dueAt - now;
	}

	/** Forget the releases, because the replicas have acknowledged them. */
	void clear() {
		this.releases.clear();
	}

	/** Remove and return the releases, which can no longer be acknowledged. */
	List<ScriptCall> drain() {
		List<ScriptCall> drained = List.copyOf(this.releases);
		clear();
		return drained;
	}

}
