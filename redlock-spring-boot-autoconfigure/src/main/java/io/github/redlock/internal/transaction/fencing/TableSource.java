/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import org.jspecify.annotations.Nullable;

import org.springframework.transaction.PlatformTransactionManager;

/** Provides the fencing tables of JDBC and JPA transaction managers. */
public interface TableSource {

	/**
	 * Return the table of a manager, and open it if necessary.
	 * @throws FencingObstacle if the table cannot be used
	 */
	FencingTable open(PlatformTransactionManager manager);

	/** Return what goes on with the work of {@link #open} in the background, if any. */
	default @Nullable TableOpening opening(PlatformTransactionManager manager) {
		return null;
	}

}
