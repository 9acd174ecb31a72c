package io.github.redlock.internal.node;

import java.time.Duration;

/**
 * A {@link LockNode} may implement this if its requests wait while it opens a connection.
 * The time that takes is not the server's: the command timeout of a request begins when
 * the connection is there, or could not be opened.
 *
 * @since 0.1.0
 */
public interface ConnectionAware {

	/**
	 * Whether a connection is being opened, for which requests wait. Thread-safe; never
	 * blocks.
	 * @return whether it is
	 */
	boolean isConnecting();

	/**
	 * Register a listener that is called whenever the node starts to send queued
	 * requests. Their command timeout starts then.
	 * @param listener called on any thread; must not block or throw
	 */
	void onProgress(Runnable listener);

	/**
	 * How long a request waits for that at most, so that nobody waits without an end.
	 * @return the connect timeout, with the time for a login
	 */
	Duration connectTime();

}
