/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

/**
 * The texts that follow the configured key prefix in the library's own Redis keys. No
 * resource may begin with one of them. Earlier releases reserve only these three, so
 * begin each new kind of key with {@link #FENCE}.
 */
public final class ReservedPrefixes {

	/** Begins the key of a fencing counter, and other internal keys. */
	public static final String FENCE = "fence:{";

	/** Begins the key of a lock's wait queue. */
	public static final String QUEUE = "lock-queue:{";

	/** Begins the name under which the nodes store the reservation of a time. */
	public static final String RESERVATION = "scheduled-time:{";

	private ReservedPrefixes() {
	}

}
