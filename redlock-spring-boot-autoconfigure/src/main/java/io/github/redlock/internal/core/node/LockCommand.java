/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

/**
 * The operations of a {@link LockNode}. Any of them can result in {@link Vote.Failed}.
 */
public enum LockCommand {

	/**
	 * Lock all resources, provided that each resource is either available to the caller
	 * or already held by the caller. If the first reserved token exceeds the fencing
	 * counters, set the counters to the last reserved token. If the request is rejected
	 * and has a {@link Ticket}, the caller is queued for the unavailable resources and
	 * removed from the queues of the other resources. Repeating a request never shortens
	 * a TTL. The response is {@link Vote.Granted}, {@link Vote.Held}, {@link Vote.Stale}
	 * or {@link Vote.Taken}.
	 */
	ACQUIRE,

	/**
	 * If the caller holds all resources, extend their TTL and raise the fencing counters
	 * to the caller's token. Otherwise, change nothing. A TTL is never shortened, because
	 * a delayed request can arrive after a newer request that has set a longer TTL. If
	 * the caller holds an exclusive lock and requests a read lock with the same lock
	 * value, the lock is downgraded. The response is {@link Vote.Granted},
	 * {@link Vote.Missing} or {@link Vote.Held}.
	 */
	EXTEND,

	/**
	 * Set the keys of a lock on a node where they are missing. The caller must hold a
	 * valid lock, and its release must not have been forced. The node locks all resources
	 * unless another client holds one of them, even if there are earlier waiters or
	 * higher fencing counters. The node also raises the fencing counters to the caller's
	 * token and removes the caller from the queues. The response is {@link Vote.Granted},
	 * {@link Vote.Held} or {@link Vote.Taken}.
	 */
	REPAIR,

	/**
	 * Release each resource that the caller holds, and remove the caller from the queues.
	 * The response is {@link Vote.Granted} if the caller held all resources, and
	 * {@link Vote.Missing} otherwise.
	 */
	RELEASE,

	/**
	 * Release the resources after a delay. This command is like {@link #RELEASE}, except
	 * that the resources stay locked for exactly the TTL of the request.
	 */
	RELEASE_LATER,

	/**
	 * Undo a failed attempt while the caller keeps waiting for the lock. This command is
	 * like {@link #RELEASE}, except that the caller stays in the queues. If the node had
	 * granted a request for a single resource, and had therefore removed the caller from
	 * the queue, the caller is queued again.
	 */
	ROLLBACK,

	/**
	 * Check that the node is writable and can serve locks, opening a connection if
	 * necessary. The request is always {@link LockRequest#NOTHING}, and a healthy node
	 * responds with {@link Vote.Granted}.
	 */
	PROBE

}
