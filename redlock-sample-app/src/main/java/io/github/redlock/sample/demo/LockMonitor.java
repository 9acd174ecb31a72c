/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.github.redlock.LockInfo;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.RedlockStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.stereotype.Component;

/**
 * Uses {@link Redlock#findLocks} to list the locks held by all instances. This class is
 * thread-safe.
 */
@Component
@ConditionalOnDemo
class LockMonitor {

	private static final int MAX_LOCKS = 50;

	private static final Logger logger = LoggerFactory.getLogger(LockMonitor.class);

	private final Redlock redlock;

	private volatile @Nullable List<LockView> held;

	LockMonitor(Redlock redlock) {
		this.redlock = redlock;
	}

	/**
	 * Query the nodes for the current locks. This method blocks while a node is slow to
	 * respond.
	 */
	void refresh() {
		try {
			this.held = this.redlock.findLocks("", MAX_LOCKS).stream().map(LockView::of).toList();
		}
		catch (RedlockException ex) {
			logger.debug("Failed to list locks", ex);
			this.held = null;
		}
	}

	LocksView view() {
		Map<String, Integer> localWaiters = new TreeMap<>();
		RedlockStatus status = this.redlock.status();
		status.waiting()
			.forEach((waiter) -> waiter.resources()
				.forEach((resource) -> localWaiters.merge(resource, 1, Integer::sum)));
		// A query waits for paused nodes, and the last list is outdated in the meantime.
		return new LocksView((status.availableNodes() >= status.quorum()) ? this.held : null, localWaiters);
	}

	/**
	 * The data that the demo page shows in its list of held locks.
	 *
	 * @param held the locks held by all instances, or {@code null} if no query has
	 * finished yet, the last query failed, or no quorum is available
	 * @param localWaiters the number of waiting callers on this instance, keyed by
	 * resource
	 */
	record LocksView(@Nullable List<LockView> held, Map<String, Integer> localWaiters) {
	}

	/**
	 * A lock held by any instance.
	 *
	 * @param resource the locked resource
	 * @param owners the instances that hold the lock
	 * @param remainingMillis the remaining TTL, or {@code null} if the lock does not
	 * expire
	 * @param queued the number of callers in the wait queue in Redis
	 */
	record LockView(String resource, List<String> owners, @Nullable Long remainingMillis, int queued) {

		static LockView of(LockInfo lock) {
			return new LockView(lock.resource(), lock.owners(),
					lock.remainingTtl().map(Duration::toMillis).orElse(null), lock.waiters());
		}

	}

}
