package io.github.redlock.internal.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A {@link LockNode} on which instances publish their node lists, so that nodes can be
 * added and removed while locks are in use. Implementations are thread-safe and do not
 * block.
 */
public interface MembershipStore {

	/**
	 * Return the configured address without credentials. Equal addresses are assumed to
	 * refer to the same server.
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

	/** Return the number of fencing counters, which is the same on all nodes. */
	int fences();

	/**
	 * Raise a fencing counter to at least the given token.
	 * @param number the index of the counter, from 0 to {@link #fences()} (exclusive)
	 * @param token the token, or 0 to only read the counter
	 * @return the resulting value of the counter, or 0 if it does not exist
	 */
	CompletionStage<Long> raiseFence(int number, long token);

}
