/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * The state that an instance shares with the other instances for display on the page.
 *
 * @param id the unique instance ID
 * @param name the display name
 * @param port the HTTP port
 * @param leader whether this instance is the leader
 * @param inMemory whether this instance keeps its locks in memory instead of in Redis
 * @param quorum the number of nodes required to acquire a lock
 * @param nodes the node status as seen by this instance
 * @param servers the process state of each embedded server started by this instance,
 * keyed by node name
 */
record InstanceView(String id, String name, int port, boolean leader, boolean inMemory, int quorum,
		List<NodeView> nodes, Map<String, String> servers) {

	/**
	 * The status of a Redis node as seen by one instance.
	 *
	 * @param name the node name
	 * @param state the health of the node
	 * @param timeInStateMillis the time since the availability of the node last changed
	 * @param roundTripMicros the round-trip time of the last successful probe
	 * @param server the server name and version, if known
	 * @param error the most recent error, or {@code null} if the node is healthy
	 * @param restarted whether the node is available, but grants no lock after a restart
	 */
	record NodeView(String name, NodeState state, long timeInStateMillis, @Nullable Long roundTripMicros,
			@Nullable String server, @Nullable String error, boolean restarted) {
	}

	/**
	 * The health of a node.
	 */
	enum NodeState {

		/**
		 * The node is available.
		 */
		UP,

		/**
		 * The node is available, but is slow, has failed recently, or grants no lock
		 * after a restart.
		 */
		DEGRADED,

		/**
		 * The node is unavailable.
		 */
		DOWN

	}

}
