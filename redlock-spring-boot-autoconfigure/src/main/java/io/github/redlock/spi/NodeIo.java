package io.github.redlock.spi;

/**
 * A {@link LockNode} may implement this if the threads that wait for its answers do its
 * input and output.
 *
 * @since 0.1.0
 */
public interface NodeIo extends CatchingUp {

	/**
	 * How a thread should wait for answers of this node. Nodes of one client may share
	 * it.
	 * @return the way to wait
	 */
	Awaiter awaiter();

}
