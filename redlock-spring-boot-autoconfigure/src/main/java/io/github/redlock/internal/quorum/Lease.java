package io.github.redlock.internal.quorum;

import java.time.Duration;

import io.github.redlock.internal.node.LockRequest;
import org.jspecify.annotations.Nullable;

/**
 * One value on the nodes, from the attempt that asks for it until every node has
 * confirmed its release. It may serve several holders of this process in a row
 * ({@code Handoff}).
 * <p>
 * Only the current holder writes the volatile fields.
 */
public final class Lease {

	/** The request of the attempt. Its token can be raised before the lock is granted. */
	public volatile LockRequest request;

	/** When the attempt began, by the monotonic clock. */
	public final long requestedAt;

	/** When the last round began that a quorum granted. Validity counts from here. */
	public volatile long confirmedAt;

	/** How often the lease was handed off. */
	public volatile int handoffs;

	/** The longest time for which a node may have been asked to keep the keys. */
	volatile Duration longestTtl;

	/**
	 * By node: whether it may have keys with this value; {@code null} if it has none. A
	 * stale entry costs one release too many.
	 */
	public final @Nullable Keys[] keys;

	public Lease(LockRequest request, long requestedAt, int nodes) {
		this.request = request;
		this.requestedAt = requestedAt;
		this.confirmedAt = requestedAt;
		this.longestTtl = request.ttl();
		this.keys = new Keys[nodes];
	}

	/**
	 * The fencing token of the current holder: each takes the next one of the reserved
	 * block.
	 */
	public long token() {
		return this.request.firstToken() + this.handoffs;
	}

	/**
	 * Why a node may have keys.
	 */
	public enum Keys {

		/** The node was asked to set them. They expire with the ttl. */
		REQUESTED,

		/**
		 * The node did not answer. It may be frozen, and set them whenever it goes on.
		 */
		UNANSWERED

	}

}
