/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

import java.time.Duration;
import java.util.List;

/** The kinds of requests for which the scripts have code of their own. */
public enum RequestKind {

	EXCLUSIVE,

	/**
	 * Like every extension of an exclusive lock after the first, which has a fast path.
	 */
	WITHOUT_TOKEN,

	SEVERAL_RESOURCES, READ, PERMIT;

	/** Create the request of the first or the second holder. */
	public LockRequest request(int holder, Duration ttl) {
		// A value in another format would count as that of a foreign client.
		String value = "%032x".formatted(holder);
		return switch (this) {
			case EXCLUSIVE -> new LockRequest(List.of("a"), value, ttl, 100);
			case WITHOUT_TOKEN -> new LockRequest(List.of("a"), value, ttl, LockRequest.NO_TOKEN);
			case SEVERAL_RESOURCES -> new LockRequest(List.of("a", "b"), value, ttl, 100);
			case READ ->
				new LockRequest(List.of("a"), value, ttl, LockRequest.NO_TOKEN, 1, LockRequest.SHARED, 0, null);
			case PERMIT -> new LockRequest(List.of("a"), value, ttl, LockRequest.NO_TOKEN, 1, 2, holder, null);
		};
	}

}
