/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * Acquires both the old and the new lock during a rolling migration. The new lock is
 * taken first and released last. A transaction keeps it, so any other order would
 * deadlock if that transaction locked twice.
 */
record BothLocks(Lock old, Lock next) implements Lock {

	@Override
	public void lock() {
		this.next.lock();
		boolean both = false;
		try {
			this.old.lock();
			both = true;
		}
		finally {
			unlockNextUnless(both);
		}
	}

	@Override
	public void lockInterruptibly() throws InterruptedException {
		this.next.lockInterruptibly();
		boolean both = false;
		try {
			this.old.lockInterruptibly();
			both = true;
		}
		finally {
			unlockNextUnless(both);
		}
	}

	@Override
	public boolean tryLock() {
		boolean both = false;
		if (this.next.tryLock()) {
			try {
				both = this.old.tryLock();
			}
			finally {
				unlockNextUnless(both);
			}
		}
		return both;
	}

	@Override
	public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
		boolean both = false;
		if (this.next.tryLock(time, unit)) {
			try {
				both = this.old.tryLock(time, unit);
			}
			finally {
				unlockNextUnless(both);
			}
		}
		return both;
	}

	private void unlockNextUnless(boolean both) {
		if (!both) {
			this.next.unlock();
		}
	}

	@Override
	public void unlock() {
		try {
			this.old.unlock();
		}
		finally {
			this.next.unlock();
		}
	}

	@Override
	public Condition newCondition() {
		throw new UnsupportedOperationException();
	}

}
