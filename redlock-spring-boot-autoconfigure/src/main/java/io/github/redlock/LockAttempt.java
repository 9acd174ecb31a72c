/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.io.Serializable;
import java.util.List;

/**
 * An immutable snapshot of the responses to one request that was sent to all nodes. The
 * snapshot may lack the results of slower nodes, because the outcome is decided as soon
 * as a quorum has been reached or can no longer be reached.
 * <p>
 * This record is diagnostic. Log it, but do not base decisions on it, because its
 * structure and contents can change in a minor release.
 *
 * @param nodeCount the number of configured nodes, including unavailable ones
 * @param quorum the number of nodes that must agree
 * @param results the results received so far, in the order of the configured nodes
 * @since 1.0.0
 */
public record LockAttempt(int nodeCount, int quorum, List<NodeResult> results) implements Serializable {

	/**
	 * Create a snapshot with an immutable copy of the results.
	 * @param nodeCount the number of configured nodes
	 * @param quorum the number of nodes that must agree
	 * @param results the results received so far
	 */
	public LockAttempt {
		results = List.copyOf(results);
	}

	/**
	 * Return whether every node had responded or failed when the snapshot was taken.
	 * @return {@code true} if there is a result for every node
	 */
	public boolean isComplete() {
		return this.results.size() == this.nodeCount;
	}

	@Override
	public String toString() {
		return this.quorum + " of " + this.nodeCount + " nodes required: " + this.results;
	}

}
