/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

import io.github.redlock.internal.core.node.LockRequest;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one lock value on the nodes, from the attempt to acquire the lock until every
 * node has confirmed the release. If the lock is handed off within this process, several
 * consecutive holders share this object.
 * <p>
 * Only the current holders modify the request and the time of confirmation.
 * {@link ManagedNode} records what was sent.
 */
public final class LockValue {

	/**
	 * The request that describes the lock. The request is replaced when the fencing token
	 * is raised or the lock is downgraded to a read lock.
	 */
	private volatile LockRequest request;

	/** The monotonic time at which the attempt to acquire the lock began. */
	public final long requestedAt;

	/**
	 * The start time of the last acquisition or extension that a quorum granted. The
	 * lock's validity is measured from this time.
	 */
	private volatile long confirmedAt;

	/** The number of times that the lock has been handed off to a local waiter. */
	private final AtomicInteger handoffs = new AtomicInteger();

	/** The longest time for which a node may have been asked to keep the keys. */
	volatile Duration longestTtl;

	/** The start of the latest voting round, not counting repeated releases. */
	volatile long lastRequestAt;

	/**
	 * Whether a holder has found the keys missing, and may have set them again. Readers
	 * that share this value must not mistake those keys for the original ones.
	 */
	public volatile boolean lost;

	/** Whether a request to delete the keys has been sent. */
	volatile boolean released;

	/**
	 * For each node, the reason why the node may have keys with this lock value, or
	 * {@code null} if the node has no such keys. Access to the array is not synchronized.
	 * A request that sets keys happens before their release, so a stale entry causes at
	 * most a redundant release request.
	 */
	final @Nullable Keys[] keys;

	/**
	 * For each node, its
	 * {@linkplain io.github.redlock.internal.core.node.LockNode#generation() generation}
	 * when it last confirmed the keys.
	 */
	final AtomicIntegerArray generations;

	public LockValue(LockRequest request, long requestedAt, int nodes) {
		this.request = request;
		this.requestedAt = requestedAt;
		this.confirmedAt = requestedAt;
		this.longestTtl = request.ttl();
		this.keys = new Keys[nodes];
		this.generations = new AtomicIntegerArray(nodes);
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
	 * Return the fencing token of the current holder. The acquisition reserves a range of
	 * tokens, and each handoff advances to the next token in that range.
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
		 * The node did not respond to a request to set the keys. If the node is only
		 * paused, it can still set the keys at any later time.
		 */
		UNANSWERED

	}

}
