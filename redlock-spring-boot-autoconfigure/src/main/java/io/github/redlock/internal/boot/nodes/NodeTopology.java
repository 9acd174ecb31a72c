/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.nodes;

import io.github.redlock.autoconfigure.RedlockConnectionDetails.Cluster;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Sentinel;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Server;
import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.NodeConnection;
import io.github.redlock.internal.redis.driver.Servers;
import io.github.redlock.internal.redis.driver.Servers.Credentials;

/**
 * Converts the connection details of a node to a {@link NodeConnection}.
 */
public final class NodeTopology {

	private NodeTopology() {
	}

	public static NodeConnection of(Node node) {
		return new NodeConnection(node.name(), node.host(), node.port(), servers(node), node.sslBundle(),
				node.waitForReplicas());
	}

	private static Servers servers(Node node) {
		Credentials credentials = Credentials.of(node.username(), node.password());
		return switch (node.topology()) {
			case Server _ ->
				new Servers.Standalone(new Address(node.host(), node.port()), node.database(), credentials);
			case Sentinel sentinel -> new Servers.Sentinel(sentinel.master(),
					sentinel.nodes().stream().map((each) -> new Address(each.host(), each.port())).distinct().toList(),
					Credentials.of(sentinel.username(), sentinel.password()), node.database(), credentials);
			case Cluster cluster -> new Servers.Cluster(
					cluster.nodes().stream().map((each) -> new Address(each.host(), each.port())).distinct().toList(),
					credentials);
		};
	}

}
