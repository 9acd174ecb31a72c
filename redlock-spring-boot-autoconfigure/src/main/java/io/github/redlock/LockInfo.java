package io.github.redlock;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of a lock that any instance holds, as reported by a quorum of nodes. Use it
 * for monitoring only: the lock can be released or acquired at any time. Instances are
 * immutable and never contain lock values.
 *
 * @param resource the resource name, without the key prefix
 * @param mode {@link LockMode#READ} if all holders are readers, otherwise
 * {@link LockMode#EXCLUSIVE}
 * @param permits the number of semaphore permits in use, or 0 for an exclusive lock or a
 * read lock. The nodes do not store the size of a semaphore
 * @param holders the number of holders, from 1 to 1,000; further holders are not reported
 * @param owners the owner of each holder, sorted. An instance appears once for each of
 * its holders. Holders whose value names no owner are omitted
 * @param remainingTtl the time until the last holder expires unless it is extended, or
 * empty if another client has set the key without a TTL
 * @param waiters the number of callers in the queue on the nodes. This excludes callers
 * that wait behind another caller in their own instance
 * @since 0.1.0
 * @see Redlock#inspect(String)
 * @see Redlock#findLocks(String, int)
 */
public record LockInfo(String resource, LockMode mode, int permits, int holders, List<String> owners,
		Optional<Duration> remainingTtl, int waiters) {

	/** Create a snapshot with an immutable copy of the owners. */
	public LockInfo {
		owners = List.copyOf(owners);
	}

}
