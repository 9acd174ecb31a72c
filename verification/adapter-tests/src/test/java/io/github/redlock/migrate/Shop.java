/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.util.concurrent.locks.Lock;

/** A small application that exists in a version for Redisson and a migrated version. */
interface Shop {

	/** Run under a lock. */
	void pay(Runnable work);

	/** Run under a lease, and return whether it was acquired and lasted. */
	boolean export(Runnable work) throws InterruptedException;

	/** Run under a fair lock. */
	void ship(Runnable work);

	/** Run under a read lock. */
	void browse(Runnable work);

	/** Run under the write lock. */
	void reprice(Runnable work);

	/** Run under one of two permits. */
	void callPartner(Runnable work);

	static void locked(Lock lock, Runnable work) {
		lock.lock();
		try {
			work.run();
		}
		finally {
			lock.unlock();
		}
	}

}
