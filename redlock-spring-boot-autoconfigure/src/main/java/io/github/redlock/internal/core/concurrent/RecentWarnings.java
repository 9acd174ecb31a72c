/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Decides whether to log a warning about an incident. An incident can fail thousands of
 * requests per second, so each subject is logged once, and the number of subjects is
 * limited. It can also recur months later in the same process, so a subject is forgotten
 * after an hour. Thread-safe and non-blocking.
 */
public final class RecentWarnings {

	private static final long MEMORY_NANOS = Duration.ofHours(1).toNanos();

	private static final int MAX_SUBJECTS = 20;

	private final Map<Object, Long> loggedAt = new ConcurrentHashMap<>();

	private final LongSupplier nanoTime;

	public RecentWarnings(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/**
	 * Remember a subject, such as an error or a resource, and return whether the caller
	 * should log it.
	 */
	public boolean add(Object subject) {
		long now = this.nanoTime.getAsLong();
		this.loggedAt.values().removeIf((time) -> now - time >= MEMORY_NANOS);
		return this.loggedAt.size() < MAX_SUBJECTS && this.loggedAt.putIfAbsent(subject, now) == null;
	}

	/** Forget all subjects, because the incident has ended. */
	public void clear() {
		this.loggedAt.clear();
	}

}
