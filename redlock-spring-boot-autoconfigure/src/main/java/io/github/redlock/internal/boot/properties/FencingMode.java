/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import org.jspecify.annotations.Nullable;

/**
 * The meanings of {@code redlock.fencing.jdbc.enabled}. Only the startup may distinguish
 * {@link #AUTOMATIC} from {@link #REQUIRED}, so that instances with either setting fence
 * each other.
 */
public enum FencingMode {

	/** Fence the transactions of each supported database, unless Seata is present. */
	AUTOMATIC,

	/** Also fence beside Seata, and fail the startup if fencing is impossible. */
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
