/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.util.List;

import io.github.redlock.LockNotAcquiredException.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a lock was not acquired because too few nodes responded in time. The
 * {@linkplain #getReason() reason} is {@code NO_QUORUM}, or {@code EXPIRED} if the lock
 * had ended before it could be used. The caller holds none of the requested resources,
 * and does not know whether another caller holds them.
 *
 * @since 1.0.0
 * @see LockNotAcquiredException#of
 */
public final class NoQuorumException extends LockNotAcquiredException {

	private static final long serialVersionUID = 1L;

	NoQuorumException(List<String> resources, Reason reason, List<LockAttempt> attempts, String message,
			@Nullable Throwable cause) {
		super(resources, reason, attempts, message, null, cause);
	}

	/**
	 * Create an exception that a mock can throw, for example to test an error response.
	 * @param resource the resource that could not be locked, such as {@code order:42}
	 * @return an exception with the reason {@code NO_QUORUM}, and without attempts or
	 * cause
	 */
	public static NoQuorumException forResource(String resource) {
		return new NoQuorumException(List.of(resource), Reason.NO_QUORUM, List.of(),
				"Could not lock [" + resource + "]: no quorum of nodes is available", null);
	}

}
