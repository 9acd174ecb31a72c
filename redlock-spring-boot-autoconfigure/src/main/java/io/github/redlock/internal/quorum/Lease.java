package io.github.redlock.internal.quorum;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.internal.node.LockRequest;
import org.jspecify.annotations.Nullable;

/**
 * A lock value on the nodes, from the attempt that requests it until every node has
 * confirmed its release. With handoffs, a lease serves several consecutive holders in
 * this process.
 * <p>
 * Only the current holder modifies the volatile fields.
 */
public final class Lease {

	/** The request of the attempt. Replaced by a higher token or a downgrade. */
	private volatile LockRequest request;

	/** When the attempt began, by the monotonic clock. */
	public final long requestedAt;

	/**
	 * The start of the last round that a quorum granted. Validity is measured from this
	 * time.
	 */
	private volatile long confirmedAt;

	/** How often the lease was handed off. */
	private final AtomicInteger handoffs = new AtomicInteger();

	/** The longest time for which a node may have been asked to keep the keys. */
	volatile Duration longestTtl;

	/**
	 * For each node, why it may have keys with this value, or {@code null} if it has
	 * none. Access is not synchronized, because a stale entry only causes a redundant
	 * release.
	 */
	final @Nullable Keys[] keys;

	public Lease(LockRequest request, long requestedAt, int nodes) {
		this.request = request;
		this.requestedAt = requestedAt;
		this.confirmedAt = requestedAt;
		this.longestTtl = request.ttl();
		this.keys = new Keys[nodes];
	}

	/** Create a lease for keys that another client has set on any of the nodes. */
	public static Lease existing(LockRequest request, long now, int nodes) {
		Lease lease = new Lease(request, now, nodes);
		Arrays.fill(lease.keys, Keys.REQUESTED);
		return lease;
	}

	public LockRequest request() {
		return this.request;
	}

	public void replaceRequest(LockRequest request) {
		this.request = request;
	}

	public long confirmedAt() {
		return this.confirmedAt;
	}

	public void confirm(long roundStart) {
		this.confirmedAt = roundStart;
	}

	public int handoffs() {
		return this.handoffs.get();
	}

	public void recordHandoff() {
		this.handoffs.incrementAndGet();
	}

	/**
	 * Return the fencing token of the current holder. Each holder takes the next token of
	 * the reserved block.
	 */
	public long token() {
		return this.request.firstToken() + handoffs();
	}

	/**
	 * The reason why a node may have keys.
	 */
	enum Keys {

		/**
		 * The node was asked to set the keys, and they expire after the TTL.
		 */
		REQUESTED,

		/**
		 * The node did not respond. It may be paused and set the keys at any later time.
		 */
		UNANSWERED

	}

}
