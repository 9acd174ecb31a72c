package io.github.redlock.internal.node;

/**
 * The operations of a {@link LockNode}. Any of them can result in {@link Vote.Failed}.
 */
public enum LockCommand {

	/**
	 * Lock all resources if the caller is eligible for each of them or already holds it,
	 * and store the last token if the first one exceeds the fencing counters. A rejected
	 * caller with a {@link Ticket} joins the queue of each resource that rejected it and
	 * leaves the other queues. A repeated request never shortens a TTL. Results in
	 * {@link Vote.Granted}, {@link Vote.Held}, {@link Vote.Stale} or {@link Vote.Taken}.
	 */
	ACQUIRE,

	/**
	 * If the caller holds all resources, raise their TTL and the fencing counters.
	 * Otherwise, change nothing. A TTL is never shortened, because a request can arrive
	 * after a newer one. A request for a read lock downgrades an exclusive lock that has
	 * the same value. Results in {@link Vote.Granted}, {@link Vote.Missing} or
	 * {@link Vote.Held}.
	 */
	EXTEND,

	/**
	 * Lock all resources unless another client holds one, regardless of the queues and
	 * the fencing counters. Raise the counters and leave the queues. Sent only after a
	 * quorum has confirmed the lock. Results in {@link Vote.Granted}, {@link Vote.Held}
	 * or {@link Vote.Taken}.
	 */
	HEAL,

	/**
	 * If the {@link LockRequest#previousValue() previous value} or the caller holds all
	 * resources, make the caller their holder and restart the TTL. Otherwise, change
	 * nothing. Results in {@link Vote.Granted} or {@link Vote.Missing}.
	 */
	SWAP,

	/**
	 * Release each resource that the caller holds, and leave the queues. Results in
	 * {@link Vote.Granted} if the caller held all resources, and in {@link Vote.Missing}
	 * otherwise.
	 */
	RELEASE,

	/**
	 * Like {@link #RELEASE}, but keep the resources locked for exactly the TTL of the
	 * request.
	 */
	RELEASE_LATER,

	/**
	 * Undo a failed attempt of a caller that keeps waiting. Like {@link #RELEASE}, but
	 * the caller stays in the queues, and returns to the queue of a single resource that
	 * it was granted.
	 */
	ROLLBACK,

	/**
	 * Check that the node can serve locks, including writes, and connect if necessary.
	 * Takes {@link LockRequest#NOTHING} and results in {@link Vote.Granted}.
	 */
	PROBE

}
