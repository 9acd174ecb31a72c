/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.time.Duration;

/**
 * Converts durations to nanoseconds. Very long durations are capped at {@link #FOREVER},
 * so that adding them to a clock reading cannot overflow.
 */
public final class Nanos {

	/**
	 * The value that represents an unlimited duration, about 73 years in nanoseconds.
	 */
	public static final long FOREVER = Long.MAX_VALUE / 4;

	private static final Duration LONGEST = Duration.ofNanos(FOREVER);

	private Nanos() {
	}

	public static long of(Duration duration) {
		return (duration.compareTo(LONGEST) < 0) ? duration.toNanos() : FOREVER;
	}

}
