/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * Acquires both the old and the new lock during a rolling migration. The migration guide
 * contains a copy of this code.
 */
record BothLocks(Lock old, Lock next) implements Lock {

	@Override
	public void lock() {
		this.old.lock();
		boolean both = false;
		try {
			this.next.lock();
			both = true;
		}
		finally {
			unlockOldUnless(both);
		}
	}

	@Override
	public void lockInterruptibly() throws InterruptedException {
		this.old.lockInterruptibly();
		boolean both = false;
		try {
			this.next.lockInterruptibly();
			both = true;
		}
		finally {
			unlockOldUnless(both);
		}
	}

	@Override
	public boolean tryLock() {
		boolean both = false;
		if (this.old.tryLock()) {
			try {
				both = this.next.tryLock();
			}
			finally {
				unlockOldUnless(both);
			}
		}
		return both;
	}

	@Override
	public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
		boolean both = false;
		if (this.old.tryLock(time, unit)) {
			try {
				both = this.next.tryLock(time, unit);
			}
			finally {
				unlockOldUnless(both);
			}
		}
		return both;
	}

	private void unlockOldUnless(boolean both) {
		if (!both) {
			this.old.unlock();
		}
	}

	@Override
	public void unlock() {
		try {
			this.next.unlock();
		}
		finally {
			this.old.unlock();
		}
	}

	@Override
	public Condition newCondition() {
		throw new UnsupportedOperationException();
	}

}
