package io.github.redlock.internal.node;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One independent Redis taking part in the vote: a server, a Sentinel-managed master, or
 * a whole Redis Cluster.
 * <p>
 * Implementations are thread-safe and need no timeout of their own; the lock gives up on
 * an answer after its command timeout. A node that can do more says so by implementing
 * {@link NotificationSource}, {@link ConnectionAware}, {@link ServerInfoProvider} or
 * {@link MembershipStore}.
 * <p>
 * Every implementation is tested with {@code LockNodeContract}.
 *
 * @since 0.1.0
 */
public interface LockNode extends AutoCloseable {

	/**
	 * The name used in statistics, events and logs; unique among the nodes of one client.
	 * @return the name, for instance {@code redis1.example.com:6379}
	 */
	String name();

	/**
	 * Ask the node, without waiting for the answer. What it says, or fails to say, is a
	 * {@link Vote}; nothing is thrown for a refusal.
	 * <p>
	 * Requests are carried out in the order in which they were handed over, so that a
	 * release never overtakes the acquisition it undoes. Each of them is atomic on the
	 * node: all resources or none.
	 * @param command what to ask
	 * @param request what to ask for
	 * @param callback to be called exactly once with the vote, on any thread, even before
	 * this method returns; catch what it throws, so that other requests go on
	 */
	void send(LockCommand command, LockRequest request, Consumer<Vote> callback);

	/**
	 * Indicate that no caller waits for the next request. The node may hold that request
	 * back for a fraction of a millisecond to send it together with a following one. Does
	 * nothing by default.
	 */
	default void linger() {
	}

	/**
	 * Return read access to the locks on this node.
	 * @return the inspector
	 * @throws UnsupportedOperationException if the node cannot be inspected
	 */
	default Inspectable inspector() {
		throw new UnsupportedOperationException("Node " + name() + " cannot be inspected");
	}

	/**
	 * Ask the node, for those who want to wait for the answer.
	 * @param command what to ask
	 * @param request what to ask for
	 * @return completes with the vote
	 */
	default CompletableFuture<Vote> ask(LockCommand command, LockRequest request) {
		CompletableFuture<Vote> vote = new CompletableFuture<>();
		send(command, request, vote::complete);
		return vote;
	}

	/**
	 * Fail what is still unanswered and give back connections and threads. Closing twice
	 * is harmless.
	 */
	@Override
	void close();

}
