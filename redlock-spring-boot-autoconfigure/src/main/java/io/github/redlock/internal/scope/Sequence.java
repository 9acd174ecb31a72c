/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Orders the acquisitions of this JVM and some other moments, such as the beginning of a
 * transaction. Each gets a higher number than all before it. Something has happened
 * before such a moment if the {@link #latest()} number was then lower. Thread-safe.
 */
public final class Sequence {

	private static final AtomicLong LATEST = new AtomicLong();

	private static volatile boolean locked;

	private Sequence() {
	}

	public static long latest() {
		return LATEST.get();
	}

	public static long next() {
		return LATEST.incrementAndGet();
	}

	static long nextLock() {
		if (!locked) {
			locked = true;
		}
		return next();
	}

	/** Return whether any lock has been acquired. */
	public static boolean hasLocked() {
		return locked;
	}

}
