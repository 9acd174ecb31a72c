package io.github.redlock.core;

import java.time.Duration;

import io.github.redlock.spi.LockRequest;
import org.jspecify.annotations.Nullable;

/**
 * One value on the nodes, from the attempt that asks for it until every node has
 * confirmed its release. It may serve several holders of this process in a row
 * ({@link Handoff}).
 * <p>
 * Only the current holder writes the volatile fields.
 */
final class Lease {

	/** The request of the attempt. Its token can be raised before the lock is granted. */
	volatile LockRequest request;

	/** When the attempt began, by the monotonic clock. */
	final long requestedAt;

	/** When the last round began that a quorum granted. Validity counts from here. */
	volatile long confirmedAt;

	/** How often the lease was handed off. */
	volatile int handoffs;

	/** The longest time for which a node may have been asked to keep the keys. */
	volatile Duration longestTtl;

	/**
	 * By node: whether it may have keys with this value; {@code null} if it has none. A
	 * stale entry costs one release too many.
	 */
	final @Nullable Keys[] keys;

	Lease(LockRequest request, long requestedAt, int nodes) {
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
	long token() {
		return this.request.firstToken() + this.handoffs;
	}

	/**
	 * Why a node may have keys.
	 */
	enum Keys {

		/** The node was asked to set them. They expire with the ttl. */
		REQUESTED,

		/**
		 * The node did not answer. It may be frozen, and set them whenever it goes on.
		 */
		UNANSWERED

	}

}
