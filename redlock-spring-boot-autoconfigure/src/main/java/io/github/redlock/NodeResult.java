/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.io.Serializable;
import java.time.Duration;

/**
 * The response of one node in a {@link LockAttempt}.
 * <p>
 * This record is diagnostic. Log it, but do not base decisions on it, because its
 * structure and contents can change in a minor release.
 *
 * @param node the name of the node
 * @param status the kind of response
 * @param detail a description for diagnostics, such as an error message or the remaining
 * TTL of the current holder. The description may be empty, and its format may change
 * @param latency the time from the start of the attempt to the response
 * @since 1.0.0
 */
public record NodeResult(String node, Status status, String detail, Duration latency) implements Serializable {

	/**
	 * Return a one-line summary, such as {@code redis1:6379 HELD (812ms left) after 3ms}.
	 */
	@Override
	public String toString() {
		return this.node + " " + this.status + (this.detail.isEmpty() ? "" : " (" + this.detail + ")") + " after "
				+ this.latency.toMillis() + "ms";
	}

	/**
	 * The kind of response.
	 */
	public enum Status {

		/** The node acquired or extended the lock. */
		GRANTED,

		/** The node released the lock. */
		RELEASED,

		/** Another client holds the resource or is ahead in its queue. */
		HELD,

		/**
		 * The resource was free, but the node rejected the proposed fencing token as too
		 * low.
		 */
		STALE,

		/** The requested semaphore permit was in use, but another one was free. */
		TAKEN,

		/** The node no longer had the lock. */
		MISSING,

		/** The node was unavailable, timed out or returned an error. */
		FAILED

	}

}
