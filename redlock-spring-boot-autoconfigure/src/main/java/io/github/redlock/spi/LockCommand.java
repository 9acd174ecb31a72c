package io.github.redlock.spi;

/**
 * What a {@link LockNode} can be asked. Every command may also be answered by
 * {@link Vote.Failed}.
 *
 * @since 0.1.0
 */
public enum LockCommand {

	/**
	 * Set every lock key to the value if all of them are free (or already hold this very
	 * value) and the first token is larger than every stored fence; the fences then hold
	 * the last one. A repeated request is granted or stale, and never shortens a TTL.
	 * Several resources may share a fence; a fence is never forgotten. Answered by
	 * {@link Vote.Granted}, {@link Vote.Held} or {@link Vote.Stale}, and with
	 * {@link LockRequest#permits() permits} by {@link Vote.Taken}.
	 */
	ACQUIRE,

	/**
	 * Give every lock key the request's time to live again, and raise the fencing
	 * counters to at least the token, if all of them hold the value. Nothing is set
	 * otherwise. No time to live is ever made shorter: the request may be an old one that
	 * arrives late, after a longer one was counted on. Answered by {@link Vote.Granted},
	 * {@link Vote.Missing} or {@link Vote.Held}.
	 */
	EXTEND,

	/**
	 * Set again those lock keys that are absent, and raise the fences to at least the
	 * token, unless a foreign value is found. A larger fence does not forbid it. Sent
	 * only after a successful extension, to nodes that answered {@link Vote.Missing}.
	 * Answered by {@link Vote.Granted}, {@link Vote.Held} or {@link Vote.Taken}.
	 */
	HEAL,

	/**
	 * Delete every lock key that holds the value, whatever the others hold, and tell
	 * those that wait for it. Fence keys stay. Answered by {@link Vote.Granted} if all
	 * keys held the value, by {@link Vote.Missing} if at least one was gone or foreign.
	 */
	RELEASE,

	/**
	 * Release, but only when the request's time to live is over: every lock key that
	 * holds the value gets exactly that time to live, whatever the others hold. Answered
	 * like {@link #RELEASE}.
	 */
	RELEASE_LATER,

	/**
	 * Delete what a failed attempt may have set, without telling anybody: no waiter waits
	 * for these keys. Answered like {@link #RELEASE}.
	 */
	WITHDRAW,

	/**
	 * Find out whether the node can do what a lock needs, writing included, opening a
	 * connection where there is none. Needs no more than {@link LockRequest#NOTHING}.
	 * Answered by {@link Vote.Granted}.
	 */
	PROBE

}
