/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import io.github.redlock.internal.fencing.ManagedDatabase;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link GuardedTransaction} knows about its transaction manager.
 *
 * @param description the manager, as messages refer to it
 * @param database the database of the manager, if it has one
 * @param warnings the warnings of its application context
 */
record GuardedManager(String description, @Nullable ManagedDatabase database, Warnings warnings) {

	/**
	 * Stands for a manager that is not a bean, so that the {@link TransactionGuard}
	 * cannot listen to it. It is also used in an after-commit callback, where Spring
	 * still reports the completed transaction as active.
	 */
	static final GuardedManager UNKNOWN = new GuardedManager(
			"an unknown transaction manager (one that is not a bean, or whose transaction has already completed;"
					+ " use REQUIRES_NEW in an after-commit listener)",
			null, Warnings.WITHOUT_CONTEXT);

}
