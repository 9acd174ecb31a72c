/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.util.concurrent.TimeUnit;

import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;

/** {@link RedissonShop}, migrated with the table in the guide. */
record RedlockShop(Redlock redlock) implements Shop {

	@Override
	public void pay(Runnable work) {
		DistributedReentrantLock lock = this.redlock.getLock("order");
		lock.lock();
		try {
			work.run();
		}
		finally {
			lock.unlock();
		}
	}

	@Override
	public boolean export(Runnable work) throws InterruptedException {
		DistributedReentrantLock lock = this.redlock.getLock("export");
		if (!lock.tryLock(300, 10_000, TimeUnit.MILLISECONDS)) {
			return false;
		}
		try {
			work.run();
			return true;
		}
		finally {
			lock.unlock();
		}
	}

	@Override
	public void ship(Runnable work) {
		Shop.locked(this.redlock.getLock("shipping"), work);
	}

	@Override
	public void browse(Runnable work) {
		Shop.locked(this.redlock.getReadWriteLock("catalog").readLock(), work);
	}

	@Override
	public void reprice(Runnable work) {
		Shop.locked(this.redlock.getReadWriteLock("catalog").writeLock(), work);
	}

	@Override
	public void callPartner(Runnable work) {
		try (LockHandle permit = this.redlock.getSemaphore("partner", 2).acquire()) {
			work.run();
			permit.ensureValid();
		}
	}

}
