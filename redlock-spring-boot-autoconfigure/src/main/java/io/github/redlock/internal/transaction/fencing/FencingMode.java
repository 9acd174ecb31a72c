/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import org.jspecify.annotations.Nullable;

/** The meanings of {@code redlock.fencing.jdbc.enabled}. */
public enum FencingMode {

	/**
	 * Fence the transactions of each supported database. The application has not asked
	 * for that, so a lock that is meant to expire or to end early keeps that meaning.
	 */
	AUTOMATIC,

	/** Fail instead of running a locked transaction unfenced. */
	REQUIRED,

	/** Fence nothing. */
	DISABLED;

	/** Return the mode for a value of the property, which may be unset. */
	public static FencingMode of(@Nullable Boolean enabled) {
		if (enabled == null) {
			return AUTOMATIC;
		}
		return enabled ? REQUIRED : DISABLED;
	}

}
