/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.util.concurrent.TimeUnit;

import org.redisson.api.RLock;
import org.redisson.api.RSemaphore;
import org.redisson.api.RedissonClient;

/** The application before its migration. */
record RedissonShop(RedissonClient redisson) implements Shop {

	@Override
	public void pay(Runnable work) {
		RLock lock = this.redisson.getLock("order");
		lock.lock();
		try {
			work.run();
		}
		finally {
			if (lock.isHeldByCurrentThread()) {
				lock.unlock();
			}
		}
	}

	@Override
	public boolean export(Runnable work) throws InterruptedException {
		RLock lock = this.redisson.getLock("export");
		if (!lock.tryLock(300, 10_000, TimeUnit.MILLISECONDS)) {
			return false;
		}
		try {
			work.run();
			return lock.isHeldByCurrentThread();
		}
		finally {
			lock.unlock();
		}
	}

	@Override
	public void ship(Runnable work) {
		Shop.locked(this.redisson.getFairLock("shipping"), work);
	}

	@Override
	public void browse(Runnable work) {
		Shop.locked(this.redisson.getReadWriteLock("catalog").readLock(), work);
	}

	@Override
	public void reprice(Runnable work) {
		Shop.locked(this.redisson.getReadWriteLock("catalog").writeLock(), work);
	}

	@Override
	public void callPartner(Runnable work) {
		RSemaphore semaphore = this.redisson.getSemaphore("partner");
		semaphore.trySetPermits(2);
		semaphore.acquireAsync().toCompletableFuture().join();
		try {
			work.run();
		}
		finally {
			semaphore.release();
		}
	}

}
