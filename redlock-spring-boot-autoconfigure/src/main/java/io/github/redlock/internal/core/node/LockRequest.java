/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

import java.time.Duration;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The parameters of one acquisition attempt. The same parameters are later used to extend
 * and release the resulting lock.
 *
 * @param resources the distinct resources, of which there is at least one. A node locks
 * either all of them or none
 * @param value the random value that proves ownership of the lock. The value is a secret
 * and must not be logged at INFO or above
 * @param ttl the TTL of the lock keys, a positive whole number of milliseconds
 * @param token the last reserved fencing token, or {@link #NO_TOKEN} to leave the fencing
 * counters untouched
 * @param block the number of reserved tokens, which is at least 1. When the lock is
 * handed off within a process, each new holder uses the next reserved token
 * @param maxHolders the maximum number of concurrent holders: 1 for an exclusive lock, or
 * {@link #SHARED} for a read lock. A request with more than one permit always has a
 * single resource and no fencing token
 * @param index the index of a semaphore permit, starting at 1, or 0 for exclusive and
 * read locks
 * @param ticket the caller's position in the queue, or {@code null} if the caller does
 * not join the queue and ranks behind all waiters
 */
public record LockRequest(List<String> resources, String value, Duration ttl, long token, int block, int maxHolders,
		int index, @Nullable Ticket ticket) {

	/** The value of {@link #maxHolders()} in a request for a read lock. */
	public static final int SHARED = Integer.MAX_VALUE;

	/** The value of {@link #token()} in a request that does not use fencing tokens. */
	public static final long NO_TOKEN = 0;

	/**
	 * The TTL for an extension that only checks whether the keys exist. An extension
	 * never shortens a TTL, so this short duration leaves the keys unchanged.
	 */
	public static final Duration CHECK_ONLY = Duration.ofMillis(1);

	/** The most {@link #work()} that takes a server no more than about a millisecond. */
	public static final int MAX_SMALL_WORK = 32;

	/** The length of a name that costs as much as one more resource. */
	private static final int CHARACTERS_PER_WORK = 1024;

	/**
	 * A smaller number would let fewer resources share a round trip, and so starve a
	 * distant server. With a larger one, a small call would wait longer for those in
	 * flight.
	 */
	private static final int WORK_PER_WEIGHT = 10;

	/** The request for a {@link LockCommand#PROBE}. */
	public static final LockRequest NOTHING = new LockRequest(List.of(), "", Duration.ZERO, NO_TOKEN);

	public LockRequest {
		resources = ResourceList.of(resources);
	}

	/** Create a request for an exclusive lock with a single token and no ticket. */
	public LockRequest(List<String> resources, String value, Duration ttl, long token) {
		this(resources, value, ttl, token, 1, 1, 0, null);
	}

	/**
	 * Return the TTL for which a restarted server makes an acquisition wait. The
	 * reservation of a cron run lasts until the next run, but only its lock keeps holders
	 * apart.
	 */
	public static Duration ttlForPause(List<String> resources, Duration ttl) {
		return resources.getFirst().startsWith(ReservedPrefixes.RESERVATION) ? Duration.ZERO : ttl;
	}

	public LockRequest withTtl(Duration ttl) {
		return new LockRequest(this.resources, this.value, ttl, this.token, this.block, this.maxHolders, this.index,
				this.ticket);
	}

	public LockRequest withValue(String value) {
		return new LockRequest(this.resources, value, this.ttl, this.token, this.block, this.maxHolders, this.index,
				this.ticket);
	}

	public LockRequest withTokens(long token, int block) {
		return new LockRequest(this.resources, this.value, this.ttl, token, block, this.maxHolders, this.index,
				this.ticket);
	}

	/** Return a request for a read lock that has the same lock value as this request. */
	public LockRequest downgraded() {
		return new LockRequest(this.resources, this.value, this.ttl, NO_TOKEN, 1, SHARED, 0, this.ticket);
	}

	/**
	 * Estimate what this request costs the client and the server, in units of one
	 * resource with a short name.
	 */
	public int work() {
		return work(this.resources);
	}

	/** Return the {@link #work()} of a request for the given resources. */
	public static int work(List<String> resources) {
		return resources.size() + ResourceList.of(resources).characters() / CHARACTERS_PER_WORK;
	}

	/** Return as how many requests this one counts toward a limit on their number. */
	public int weight() {
		return Math.max(work() / WORK_PER_WEIGHT, 1);
	}

	/** Return whether many requests like this one would noticeably delay others. */
	public boolean isLarge() {
		return isLarge(this.resources);
	}

	/** Return whether a request for the given resources {@link #isLarge()}. */
	public static boolean isLarge(List<String> resources) {
		return work(resources) > MAX_SMALL_WORK;
	}

	public boolean isExclusive() {
		return this.maxHolders == 1;
	}

	/**
	 * Return the first reserved fencing token. A node grants the request only if this
	 * token exceeds the node's fencing counters.
	 */
	public long firstToken() {
		return this.token - this.block + 1;
	}

	public boolean isFenced() {
		return this.token != NO_TOKEN;
	}

	/** Describe this request without revealing the lock value, which is a secret. */
	@Override
	public String toString() {
		return "LockRequest[resources=" + this.resources + ", ttl=" + this.ttl + ", token=" + this.token + "]";
	}

}
