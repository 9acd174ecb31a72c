/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of a lock as reported by a quorum of nodes, regardless of which application
 * instance holds the lock. Use the snapshot only for monitoring, because the lock can be
 * released or acquired at any time. Snapshots are immutable and never contain the secret
 * {@linkplain LockHandle#value() lock values}.
 * <p>
 * The constructor is not API, because a minor release can add components.
 *
 * @param resource the resource name, without the key prefix
 * @param mode {@link LockMode#READ} if all holders are readers, otherwise
 * {@link LockMode#EXCLUSIVE}
 * @param permitsInUse the number of semaphore permits in use, or 0 for an exclusive lock
 * or a read lock. The nodes do not store the size of a semaphore
 * @param holders the number of holders, at least 1. Readers in one application instance
 * that arrive within a short time can share a lock value, and then count as one holder
 * @param owners the owner of each holder, sorted. An application instance with several
 * holders appears once per holder. A holder is omitted if its lock value does not include
 * an owner
 * @param remainingTtl the time until the last holder expires unless it is extended, or
 * empty if another client has set the key without a TTL
 * @param waiters the number of callers in the queue on the nodes. The number excludes
 * callers that are queued locally behind another caller in the same application instance
 * @since 1.0.0
 * @see Redlock#inspect(String)
 * @see Redlock#findLocks(String, int)
 */
public record LockInfo(String resource, LockMode mode, int permitsInUse, int holders, List<String> owners,
		Optional<Duration> remainingTtl, int waiters) {

	/**
	 * Create a snapshot with an immutable copy of the owners.
	 * @param resource the resource name
	 * @param mode the lock mode
	 * @param permitsInUse the number of semaphore permits in use
	 * @param holders the number of holders
	 * @param owners the owner of each holder
	 * @param remainingTtl the time until the last holder expires
	 * @param waiters the number of callers in the queue on the nodes
	 */
	public LockInfo {
		owners = List.copyOf(owners);
	}

}
