package io.github.redlock.internal.node;

import java.time.Duration;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The parameters of one acquisition attempt. They are also used to extend and release the
 * resulting lock.
 *
 * @param resources the distinct resources, at least one; a node locks all or none
 * @param value the random value that proves ownership; a secret that must not be logged
 * at INFO or above
 * @param ttl the TTL of the lock keys, a positive whole number of milliseconds
 * @param token the last reserved fencing token, or {@link #NO_TOKEN} to leave the fencing
 * counters untouched
 * @param block the number of reserved tokens, at least 1; consecutive holders in one
 * process use them in order
 * @param permits the maximum number of concurrent holders: 1 for an exclusive lock, or
 * {@link #SHARED} for a read lock. Values above 1 imply a single resource and no token
 * @param index the permit index, starting at 1; 0 for exclusive and read locks
 * @param ticket the caller's position in the queue, or {@code null} if the caller ranks
 * last and does not wait
 * @param previousValue the value that {@link LockCommand#SWAP} replaces, or an empty
 * string
 */
public record LockRequest(List<String> resources, String value, Duration ttl, long token, int block, int permits,
		int index, @Nullable Ticket ticket, String previousValue) {

	/** The number of permits that represents a read lock. */
	public static final int SHARED = Integer.MAX_VALUE;

	/** The token of a request without fencing. */
	public static final long NO_TOKEN = 0;

	/** The request for a {@link LockCommand#PROBE}. */
	public static final LockRequest NOTHING = new LockRequest(List.of(), "", Duration.ZERO, NO_TOKEN);

	public LockRequest {
		resources = List.copyOf(resources);
	}

	/** Create a request without a previous value. */
	public LockRequest(List<String> resources, String value, Duration ttl, long token, int block, int permits,
			int index, @Nullable Ticket ticket) {
		this(resources, value, ttl, token, block, permits, index, ticket, "");
	}

	/** Create a request for an exclusive lock with a single token and no ticket. */
	public LockRequest(List<String> resources, String value, Duration ttl, long token) {
		this(resources, value, ttl, token, 1, 1, 0, null);
	}

	public LockRequest withTtl(Duration ttl) {
		return new LockRequest(this.resources, this.value, ttl, this.token, this.block, this.permits, this.index,
				this.ticket);
	}

	public LockRequest withTokens(long token, int block) {
		return new LockRequest(this.resources, this.value, this.ttl, token, block, this.permits, this.index,
				this.ticket);
	}

	/**
	 * Return the {@link LockCommand#SWAP} request that replaces this request's value.
	 */
	public LockRequest swappedFor(String next, Duration ttl) {
		return new LockRequest(this.resources, next, ttl, this.token, this.block, this.permits, this.index, null,
				this.value);
	}

	/** Return a request for a read lock with the same value. */
	public LockRequest downgraded() {
		return new LockRequest(this.resources, this.value, this.ttl, NO_TOKEN, 1, SHARED, 0, this.ticket);
	}

	public boolean isExclusive() {
		return this.permits == 1;
	}

	/** Return the first reserved token, which must exceed the fencing counters. */
	public long firstToken() {
		return this.token - this.block + 1;
	}

	public boolean isFenced() {
		return this.token != NO_TOKEN;
	}

	/** Omit the value, because it is a secret. */
	@Override
	public String toString() {
		return "LockRequest[resources=" + this.resources + ", ttl=" + this.ttl + ", token=" + this.token + "]";
	}

}
