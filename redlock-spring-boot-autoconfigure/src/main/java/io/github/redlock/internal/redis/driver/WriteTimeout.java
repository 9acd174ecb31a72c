/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.time.Duration;

/**
 * Detects that a server has stopped reading, because a blocking socket has no timeout for
 * writes. Like the read timeout, this limits silence and not the total time, so a large
 * batch can take as long as it needs on a slow network.
 * <p>
 * The writing thread calls {@link #recordProgress()}, and one other thread watches.
 */
public final class WriteTimeout {

	/** A pause of this process uses up only one of these parts of the timeout. */
	private static final int PARTS = 8;

	private final long partNanos;

	private volatile boolean progressed;

	private int remainingParts;

	private long partEndsAt;

	public WriteTimeout(Duration timeout) {
		this.partNanos = timeout.toNanos() / PARTS;
	}

	/** Let the timeout begin again. */
	public void recordProgress() {
		this.progressed = true;
	}

	/** Return the time until the next check, or zero if the write has timed out. */
	public long check(long now) {
		if (this.progressed) {
			this.progressed = false;
			this.remainingParts = PARTS;
			this.partEndsAt = now + this.partNanos;
		}
		else if (now - this.partEndsAt >= 0) {
			this.remainingParts--;
			this.partEndsAt = now + this.partNanos;
		}
		return (this.remainingParts > 0) ? this.partEndsAt - now : 0;
	}

}
