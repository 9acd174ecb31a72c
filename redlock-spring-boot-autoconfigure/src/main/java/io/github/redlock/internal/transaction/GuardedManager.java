/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import io.github.redlock.internal.transaction.common.Warnings;
import io.github.redlock.internal.transaction.fencing.ManagedDatabase;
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
	 * The placeholder for a transaction that the {@link TransactionGuard} has not seen
	 * begin, usually because its manager is not a bean. It is also used for code that
	 * runs in an after-commit callback, because Spring still reports an active
	 * transaction there although that transaction has committed.
	 */
	static final GuardedManager UNKNOWN = new GuardedManager(
			"an unknown transaction manager (one that is not a bean, or whose transaction has already completed;"
					+ " in an after-commit listener, give each transactional method REQUIRES_NEW, and make the listener @Async"
					+ " if its second connection could exhaust the pool)",
			null, Warnings.WITHOUT_CONTEXT);

}
