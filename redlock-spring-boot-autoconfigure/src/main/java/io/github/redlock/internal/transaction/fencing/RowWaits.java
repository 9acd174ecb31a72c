/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.github.redlock.internal.core.concurrent.SystemTimeSource;
import io.github.redlock.internal.scope.DefaultLockHandle;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long one transaction waits for its rows of the {@link FencingTable}.
 * Normally, only a former holder that hangs can block a row, and the limit is one TTL.
 * <p>
 * The holder can also pass its handle to <em>workers</em>, which are other threads that
 * call {@code fenceTransaction()}. Their transactions take turns at the row, and each may
 * take long, so waiting behind a worker is not limited to one TTL. The first worker may
 * itself be waiting for a former holder, so the others let it get the row first. Waiting
 * behind the holder's own transaction is limited too, because the holder may be waiting
 * for the worker, in a deadlock that the database cannot detect.
 * <p>
 * An instance is modified only by the thread of its transaction.
 */
final class RowWaits {

	/** For each lock, the open transaction of the thread that holds it. */
	private static final Map<DefaultLockHandle, RowWaits> HOLDERS = new ConcurrentHashMap<>();

	/** For each lock, the open transactions of its workers. */
	private static final Map<DefaultLockHandle, Workers> WORKERS = new ConcurrentHashMap<>();

	private final Thread thread = Thread.currentThread();

	/** The locks that this transaction has added to {@link #HOLDERS}. */
	private final List<DefaultLockHandle> held = new ArrayList<>(1);

	/** This transaction's entries in {@link #WORKERS}. */
	private final Map<DefaultLockHandle, Workers> joined = new HashMap<>();

	void registerHolder(DefaultLockHandle lock) {
		if (HOLDERS.putIfAbsent(lock, this) == null) {
			this.held.add(lock);
			lock.transactionBegun();
		}
	}

	/** Lock the rows of a lock as one of its workers. */
	void asWorker(DefaultLockHandle lock, Runnable lockRows) {
		Workers workers = this.joined.computeIfAbsent(lock, (key) -> {
			key.transactionBegun();
			return WORKERS.merge(key, new Workers(this), Workers::join);
		});
		try {
			lockRows.run();
			workers.reachedRow = true;
		}
		finally {
			workers.firstAttempt.countDown();
		}
	}

	/** Run a statement that can wait for a row, and show the lock's holder as waiting. */
	<T> T showWaiting(DefaultLockHandle lock, Supplier<T> statement) {
		if (this.joined.containsKey(lock)) {
			return statement.get();
		}
		lock.setWaitingForRow(true);
		try {
			return statement.get();
		}
		finally {
			lock.setWaitingForRow(false);
		}
	}

	/** Return whether the lock's holder has an open transaction on another thread. */
	boolean isBehindHolder(DefaultLockHandle lock) {
		RowWaits holder = HOLDERS.get(lock);
		return holder != null && !holder.thread.equals(this.thread);
	}

	/**
	 * Return how long to wait for a row, or {@code null} for no limit. The wait also ends
	 * with the lock's lease time or {@code maxHold}, because the transaction could then
	 * no longer commit.
	 * @param behindItself whether a suspended transaction of this thread may have the row
	 */
	@Nullable Duration limit(DefaultLockHandle lock, boolean behindItself) {
		Workers workers = WORKERS.get(lock);
		Duration left = lock.ttl();
		if (workers != null && !equals(workers.first) && !behindItself && !isBehindHolder(lock)) {
			long start = SystemTimeSource.systemNanoTime();
			if (workers.awaitRow(shorter(left, lock.timeUntilEnd()))) {
				return lock.timeUntilEnd();
			}
			left = left.minusNanos(SystemTimeSource.systemNanoTime() - start);
		}
		return shorter(left, lock.timeUntilEnd());
	}

	private static Duration shorter(Duration time, @Nullable Duration other) {
		return (other != null && other.compareTo(time) < 0) ? other : time;
	}

	/** Record that the transaction no longer has any row. */
	void clear() {
		this.held.forEach((lock) -> HOLDERS.remove(lock, this));
		this.joined.keySet().forEach((lock) -> WORKERS.computeIfPresent(lock, (_, workers) -> workers.leave()));
		this.held.forEach(DefaultLockHandle::transactionEnded);
		this.joined.keySet().forEach(DefaultLockHandle::transactionEnded);
		this.held.clear();
		this.joined.clear();
	}

	/** The workers of one lock, for as long as any of them has an open transaction. */
	private static final class Workers {

		private final RowWaits first;

		private final CountDownLatch firstAttempt = new CountDownLatch(1);

		/** Whether a worker has got the row, so that no former holder blocks it. */
		private volatile boolean reachedRow;

		/** Changed only by the atomic operations of {@link RowWaits#WORKERS}. */
		private int count = 1;

		private Workers(RowWaits first) {
			this.first = first;
		}

		private Workers join(Workers other) {
			this.count += other.count;
			return this;
		}

		private @Nullable Workers leave() {
			return (--this.count > 0) ? this : null;
		}

		private boolean awaitRow(Duration timeout) {
			try {
				return this.firstAttempt.await(timeout.toMillis(), TimeUnit.MILLISECONDS) && this.reachedRow;
			}
			catch (InterruptedException _) {
				Thread.currentThread().interrupt();
				return this.reachedRow;
			}
		}

	}

}
