/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.fencing;

import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.transaction.fencing.FencingObstacle;
import io.github.redlock.internal.transaction.fencing.ManagedDatabase;

/**
 * Rejects a fenced reactive or suspending method if blocking transactions are fenced.
 * <p>
 * A blocking transaction finds only the locks of its thread. It therefore does not see
 * the lock of a publisher or a coroutine. The startup fails for such a method, instead of
 * copying the lock to each thread that runs its work. Copying would leave most such
 * transactions unprotected anyway, and would break correct programs.
 */
final class ReactiveLockCheck {

	private ReactiveLockCheck() {
	}

	/**
	 * Open the fencing table of a database, which can create it, and reject the method
	 * unless the database turns out to be unfenced.
	 */
	static void openOrReject(ManagedDatabase database, MethodDescription method) {
		try {
			database.open();
		}
		catch (FencingObstacle _) {
			// The database is supported, or cannot be identified yet.
			throw unfenceable(method);
		}
		if (database.openedTable() != null) {
			throw unfenceable(method);
		}
	}

	private static RuntimeException unfenceable(MethodDescription method) {
		return method.unsupported(
				"it is reactive or suspending, so the JDBC and JPA transactions of its work would not be fenced or rolled"
						+ " back after a lost lock, and could lose updates",
				"Move the lock annotation and @Transactional to a blocking method of another bean, and call that method in"
						+ " withContext(Dispatchers.IO) or on Schedulers.boundedElastic(). If the work runs no JDBC or"
						+ " JPA transaction, set fenced = false (see Asynchronous and reactive code in the reference documentation)");
	}

}
