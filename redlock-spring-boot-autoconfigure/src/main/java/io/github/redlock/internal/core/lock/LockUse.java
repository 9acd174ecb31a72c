/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import io.github.redlock.internal.core.options.LockSettings;
import org.jspecify.annotations.Nullable;

/**
 * Records the holder, the work and the transactions of one lock. {@link Renewal} checks
 * here whether the holder is gone. An operator needs the rest for two questions:
 * <ul>
 * <li>Does a lock that has ended still block anything? A holder that hangs in its
 * transaction keeps its row of the fencing table, although Redis has no key.</li>
 * <li>Can a loss have done harm? It cannot if all work ran in a fenced transaction,
 * because the next holder waits for that row.</li>
 * </ul>
 * This class refers to neither the handle nor its scopes, whose garbage collection
 * reveals a leak. It is thread-safe.
 */
public final class LockUse {

	private final LockSettings settings;

	private final Runnable onUnused;

	private final AtomicInteger fencedTransactions = new AtomicInteger();

	volatile boolean delivered;

	/** The thread that has to call {@code unlock()}, if the lock is a {@code Lock}. */
	volatile @Nullable Thread owner;

	/** When the holder began to wait for a fencing row, if it is waiting. */
	volatile @Nullable Long rowWaitSince;

	/** Tests whether the application has dropped the work without ending it. */
	volatile BooleanSupplier abandoned = () -> false;

	private volatile boolean scopes;

	private volatile boolean protectsNoData;

	private volatile boolean transactional;

	private volatile boolean unfenced;

	LockUse(LockSettings settings, Runnable onUnused) {
		this.settings = settings;
		this.onUnused = onUnused;
	}

	/** Record that work runs under the lock, until {@link #scopesEnded()}. */
	public void scopeBegun(boolean protectsNoData) {
		this.protectsNoData = protectsNoData;
		this.scopes = true;
	}

	public void scopesEnded() {
		this.scopes = false;
		reportIfUnused();
	}

	/** Record that a transaction has, or is about to have, the lock's fencing rows. */
	public void transactionBegun() {
		this.fencedTransactions.incrementAndGet();
	}

	public void transactionEnded() {
		this.fencedTransactions.decrementAndGet();
		reportIfUnused();
	}

	private void reportIfUnused() {
		if (!isInUse()) {
			this.onUnused.run();
		}
	}

	/**
	 * Return whether work or a transaction is still open. A {@code Lock} with a lease may
	 * never be unlocked, so only its transactions count.
	 */
	boolean isInUse() {
		Thread owner = this.owner;
		return this.fencedTransactions.get() > 0 || (this.scopes && !this.abandoned.getAsBoolean()
				&& (owner == null || (this.settings.autoExtend() && owner.isAlive())));
	}

	/** Return whether this is a {@code Lock} that is left to expire, as a throttle is. */
	boolean isMeantToExpire() {
		Thread owner = this.owner;
		return !this.settings.autoExtend() && owner != null && (this.protectsNoData || !owner.isAlive());
	}

	/** Record that all work runs in one transaction, which is expected to be fenced. */
	public void markTransactional() {
		this.transactional = true;
	}

	/** Record that a transaction under the lock has no access to a fencing table. */
	public void markUnfenced() {
		this.unfenced = true;
	}

	/**
	 * Return whether a loss can do harm. A {@code Lock} can outlast the transaction that
	 * has acquired it, and no fencing row enforces a minimum hold time.
	 */
	boolean isUnprotected() {
		return this.delivered && (!this.transactional || this.unfenced || this.owner != null
				|| !this.settings.holdAtLeast().isZero());
	}

}
