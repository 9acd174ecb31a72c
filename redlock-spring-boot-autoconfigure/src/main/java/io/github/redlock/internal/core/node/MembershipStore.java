/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A {@link LockNode} on which each application instance publishes the list of nodes that
 * it uses, so that nodes can be added and removed while locks are in use. Implementations
 * are thread-safe and do not block.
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
	 * @param instance the instance id, which must not contain a vertical bar
	 * @param record the new heartbeat record
	 * @param lifetime how long to keep the record, or zero to delete it
	 * @param marker identifies the node list whose fencing counters have been
	 * synchronized, or an empty string to keep the current marker
	 * @return the marker (empty if there is none), followed by
	 * {@code age in ms|instance|record} for each record as it was before this call. The
	 * records of other instances are omitted if the marker is current and no instance
	 * lists a second node
	 */
	CompletionStage<List<String>> exchange(String group, String instance, String record, Duration lifetime,
			String marker);

	/** Return the number of fencing counters. This number is the same on all nodes. */
	int fences();

	/**
	 * Raise a fencing counter to at least the given token.
	 * @param number the index of the counter, from 0 to {@link #fences()} (exclusive)
	 * @param token the token, or 0 to read the counter without changing it
	 * @return the resulting value of the counter, or 0 if it does not exist
	 */
	CompletionStage<Long> raiseFence(int number, long token);

}
