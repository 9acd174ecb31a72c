package io.github.redlock.internal.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A {@link LockNode} may implement this if its clients can tell each other on it which
 * nodes they use. The nodes of a lock can then be changed while it is in use.
 * <p>
 * Implementations are thread-safe and do not block.
 *
 * @since 0.1.0
 */
public interface MembershipStore {

	/**
	 * Return the configured address. Equal addresses are assumed to be the same server.
	 * @return the address, without credentials
	 */
	String address();

	/**
	 * Replace the heartbeat record of an instance and read all records.
	 * @param group the name of the node set
	 * @param instance the instance id, without a vertical bar
	 * @param record the record
	 * @param lifetime how long to keep the record, or zero to delete it
	 * @param marker the new synchronization marker of the group, or empty to keep it
	 * @return the marker (empty if there is none), followed by
	 * {@code age in ms|instance|record} for each record as it was before this call
	 */
	CompletionStage<List<String>> exchange(String group, String instance, String record, Duration lifetime,
			String marker);

	/**
	 * How many fences the node may have.
	 * @return the number, the same for all nodes
	 */
	int fences();

	/**
	 * Raise a fence to at least a token.
	 * @param number of the fence, from 0 to {@link #fences()}, exclusive
	 * @param token the token, 0 to read only
	 * @return the highest token that is stored after that, 0 for none
	 */
	CompletionStage<Long> raiseFence(int number, long token);

}
