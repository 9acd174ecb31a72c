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

import io.github.redlock.internal.scope.DefaultLockHandle;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long one transaction waits for its rows of the {@link FencingTable}.
 * Normally, only a former holder that hangs can block a row, and the limit is one TTL.
 * <p>
 * The holder can also pass its handle to <em>workers</em>, which are other threads that
 * call {@code fenceTransaction()}. Their transactions take turns at the row, and each may
 * take long, so waiting behind a worker is not limited to one TTL. Waiting behind the
 * holder's own transaction is, because the holder may be waiting for the worker, in a
 * deadlock that the database cannot detect.
 * <p>
 * An instance is modified only by the thread of its transaction.
 */
final class RowWaits {

	/** For each lock, the open transaction of the thread that holds it. */
	private static final Map<DefaultLockHandle, RowWaits> HOLDERS = new ConcurrentHashMap<>();

	/** For each lock, the number of open transactions of its workers. */
	private static final Map<DefaultLockHandle, Integer> WORKERS = new ConcurrentHashMap<>();

	private final Thread thread = Thread.currentThread();

	/** The locks that this transaction has added to {@link #HOLDERS}. */
	private final List<DefaultLockHandle> held = new ArrayList<>(1);

	/**
	 * The locks for which this transaction counts in {@link #WORKERS}, with the number of
	 * workers that were ahead of it.
	 */
	private final Map<DefaultLockHandle, Integer> workersAhead = new HashMap<>();

	void registerHolder(DefaultLockHandle lock) {
		if (HOLDERS.putIfAbsent(lock, this) == null) {
			this.held.add(lock);
		}
	}

	void registerWorker(DefaultLockHandle lock) {
		this.workersAhead.computeIfAbsent(lock, (key) -> WORKERS.merge(key, 1, Integer::sum) - 1);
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
		Duration untilEnd = lock.timeUntilEnd();
		boolean takesTurns = this.workersAhead.getOrDefault(lock, WORKERS.getOrDefault(lock, 0)) > 0 && !behindItself
				&& !isBehindHolder(lock);
		return (takesTurns || (untilEnd != null && untilEnd.compareTo(lock.ttl()) < 0)) ? untilEnd : lock.ttl();
	}

	/** Record that the transaction no longer has any row. */
	void clear() {
		this.held.forEach((lock) -> HOLDERS.remove(lock, this));
		this.workersAhead.keySet()
			.forEach((lock) -> WORKERS.computeIfPresent(lock, (key, count) -> (count > 1) ? count - 1 : null));
		this.workersAhead.clear();
	}

}
