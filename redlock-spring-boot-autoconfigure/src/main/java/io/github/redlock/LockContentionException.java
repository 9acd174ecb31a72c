/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.util.List;

import io.github.redlock.LockNotAcquiredException.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a lock was not acquired because another caller holds it or is ahead in the
 * queue. The {@linkplain #getReason() reason} is {@code HELD}. The caller holds none of
 * the requested resources, so the work under this lock has not run. If the lock was
 * requested by a nested call, a retry of the outer call repeats its earlier work.
 *
 * @since 1.0.0
 * @see LockNotAcquiredException#of
 */
public final class LockContentionException extends LockNotAcquiredException {

	private static final long serialVersionUID = 1L;

	LockContentionException(List<String> resources, List<LockAttempt> attempts, String message, @Nullable String owner,
			@Nullable Throwable cause) {
		super(resources, Reason.HELD, attempts, message, owner, cause);
	}

	/**
	 * Create an exception that a mock can throw, for example to test an error response.
	 * @param resource the resource that could not be locked, such as {@code order:42}
	 * @return an exception without attempts, owner or cause
	 */
	public static LockContentionException forResource(String resource) {
		return new LockContentionException(List.of(resource), List.of(),
				"Could not lock [" + resource + "]: it is held by another caller", null, null);
	}

}
