package io.github.redlock.internal.node;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One independent voter in the quorum: a Redis server, a Sentinel-managed master or an
 * entire Redis Cluster.
 * <p>
 * Implementations are thread-safe and never block, except in {@link #close()}. They need
 * no timeout of their own, because the caller applies the command timeout. A node can
 * also implement {@link NotificationSource} and {@link MembershipStore}.
 */
public interface LockNode extends AutoCloseable {

	/**
	 * Return the name used in metrics, events and logs, which is unique within a client.
	 */
	String name();

	/**
	 * Send a request without waiting for the response. Rejections and failures are
	 * reported as a {@link Vote} and are never thrown.
	 * <p>
	 * Requests run atomically and in the order in which they were sent, so a release
	 * never overtakes the acquisition that it undoes.
	 * @param callback called exactly once on any thread, possibly before this method
	 * returns; an exception from it must not affect other requests
	 */
	void send(LockCommand command, LockRequest request, Consumer<Vote> callback);

	/**
	 * Indicate that no caller waits for the next request. The node may hold that request
	 * back for a fraction of a millisecond to send it together with a following one. Does
	 * nothing by default.
	 */
	default void linger() {
	}

	/** Return read access to the locks on this node. */
	default Inspectable inspector() {
		throw new UnsupportedOperationException("Node " + name() + " cannot be inspected");
	}

	/** Send a request and return its vote as a future. */
	default CompletableFuture<Vote> ask(LockCommand command, LockRequest request) {
		CompletableFuture<Vote> vote = new CompletableFuture<>();
		send(command, request, vote::complete);
		return vote;
	}

	/** Fail the pending requests and release connections and threads. Idempotent. */
	@Override
	void close();

	/** Return whether requests are waiting for a connection to be opened. */
	default boolean isConnecting() {
		return false;
	}

	/** Return how long a request can wait for a connection before its timeout starts. */
	default Duration connectTime() {
		return Duration.ZERO;
	}

	/**
	 * Register a listener that is called whenever the node starts to send queued
	 * requests. Their command timeout starts then.
	 * @param listener called on any thread; must not block or throw
	 */
	default void onProgress(Runnable listener) {
	}

	/** Return the product name and version, such as {@code Redis 7.0.15}, if known. */
	default Optional<String> server() {
		return Optional.empty();
	}

	/** Describe each unsafe server setting and its fix. */
	default List<String> warnings() {
		return List.of();
	}

	/** Return the minimum uptime of the server before it is used, or zero. */
	default Duration restartQuarantine() {
		return Duration.ZERO;
	}

}
