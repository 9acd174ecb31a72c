/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.github.redlock.RedlockStatus.FailureReason;

/**
 * One independent voter in the quorum: a Redis server, a Sentinel-managed master or an
 * entire Redis Cluster.
 * <p>
 * Implementations are thread-safe and never block, except in {@link #close()}. An
 * implementation does not have to time out requests, because the caller applies the
 * command timeout. A node can also implement {@link NotificationSource} and
 * {@link MembershipStore}.
 */
public interface LockNode extends AutoCloseable {

	/**
	 * Return the node name for use in metrics, events and logs. The name is unique within
	 * a client.
	 */
	String name();

	/**
	 * Send a request without waiting for the response. Rejections and failures are
	 * reported as a {@link Vote} and are never thrown.
	 * <p>
	 * Requests run atomically. Requests that share a key run in the order in which they
	 * were sent. A release may overtake only requests with which it shares no key, and so
	 * never the acquisition that it undoes.
	 * @param callback receives the vote exactly once, on any thread and possibly before
	 * this method returns. An exception thrown by the callback must not affect other
	 * requests
	 */
	void send(LockMessage message, VoteCallback callback);

	/**
	 * Indicate that no caller will wait for the response to the next request. The node
	 * may then delay that request by a fraction of a millisecond in order to send it
	 * together with the following request. The default implementation does nothing.
	 */
	default void linger() {
	}

	/** Repeat what a full heap may have interrupted. This is always harmless. */
	default void afterFullHeap() {
	}

	/** Return an {@link Inspectable} that reads the locks on this node. */
	default Inspectable inspector() {
		throw new UnsupportedOperationException("Node " + name() + " cannot be inspected");
	}

	/**
	 * Fail the pending requests, close the connections and stop the threads of this node.
	 * Calling this method again has no effect.
	 */
	@Override
	void close();

	/**
	 * Return whether requests are waiting for something that has its own time limit, such
	 * as a new connection or the acknowledgment of a replica.
	 */
	default boolean isDelayed() {
		return false;
	}

	/**
	 * Return how long a request can be {@linkplain #isDelayed() delayed} before the
	 * command timeout starts to apply.
	 */
	default Duration maxDelay() {
		return Duration.ZERO;
	}

	/**
	 * Return whether the node consists of shards that fail independently. A failed
	 * request then does not show that the whole node is unavailable.
	 */
	default boolean isSharded() {
		return false;
	}

	/**
	 * Register a listener that is called when a {@linkplain #isDelayed() delay} has
	 * ended, or when the node sends requests again. The command timeout of the pending
	 * requests is measured from that moment.
	 * @param listener the listener, which can be called on any thread and must not block
	 * or throw an exception
	 */
	default void onProgress(Runnable listener) {
	}

	/**
	 * Return the product name and version of the server, such as {@code Redis 7.0.15}, if
	 * they are known.
	 */
	default Optional<String> server() {
		return Optional.empty();
	}

	/** Return one message for each unsafe server setting, including how to fix it. */
	default List<String> warnings() {
		return List.of();
	}

	/**
	 * Return a number that changes whenever the node connects to a server that may lack
	 * the keys of earlier votes. This is any other server than before, except for a
	 * promoted replica that has acknowledged those votes. Without this number, a repeated
	 * release that finds no key would hide a loss caused by a restart.
	 */
	default int generation() {
		return 0;
	}

	/** Return whether the server's settings allow it to lose a key before its expiry. */
	default boolean mayLoseKeys() {
		return false;
	}

	/**
	 * Register a listener that is called when the node has reached a restarted server,
	 * which may lack the keys of held locks.
	 * @param listener the listener, which can be called on any thread and must not block
	 * or throw an exception
	 */
	default void onRestart(Runnable listener) {
	}

	/**
	 * Return the pause during which the node, or one of its shards, fails acquisitions
	 * because it may have lost keys in a restart. The node still serves held locks.
	 * @param ttl the TTL of the lock, or zero for the pause that applies to all locks
	 */
	default Optional<Pause> restartPause(Duration ttl) {
		return Optional.empty();
	}

	/**
	 * The state of a {@linkplain #restartPause pause}.
	 *
	 * @param elapsedNanos the time since the pause began
	 * @param failure the vote on an acquisition, which names the remaining time
	 */
	record Pause(long elapsedNanos, Vote.Failed failure) {

		/** Return whether a failure with the given reason is due to a pause. */
		public static boolean isReason(FailureReason reason) {
			return reason == FailureReason.RESTARTED || reason == FailureReason.QUARANTINED;
		}

	}

}
