/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import io.github.redlock.autoconfigure.RedlockConnectionDetails.Cluster;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Sentinel;
import io.github.redlock.internal.redis.driver.NodeConnection;

import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration.WithPassword;
import org.springframework.data.redis.connection.RedisPassword;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;

/**
 * Converts the connection details of a node to a {@link NodeConnection}.
 */
final class NodeTopology {

	private NodeTopology() {
	}

	static NodeConnection of(Node node) {
		return new NodeConnection(node.name(), node.host(), node.port(), servers(node), node.sslBundle(),
				node.waitForReplicas());
	}

	private static RedisConfiguration servers(Node node) {
		if (node.topology() instanceof Sentinel sentinel) {
			RedisSentinelConfiguration configuration = new RedisSentinelConfiguration().master(sentinel.master());
			sentinel.nodes().forEach((address) -> configuration.sentinel(address.host(), address.port()));
			configuration.setSentinelUsername(sentinel.username());
			configuration.setSentinelPassword(RedisPassword.of(sentinel.password()));
			configuration.setDatabase(node.database());
			return withCredentials(configuration, node);
		}
		if (node.topology() instanceof Cluster cluster) {
			RedisClusterConfiguration configuration = new RedisClusterConfiguration();
			cluster.nodes().forEach((address) -> configuration.clusterNode(address.host(), address.port()));
			return withCredentials(configuration, node);
		}
		RedisStandaloneConfiguration configuration = new RedisStandaloneConfiguration(node.host(), node.port());
		configuration.setDatabase(node.database());
		return withCredentials(configuration, node);
	}

	private static <T extends WithPassword> T withCredentials(T configuration, Node node) {
		configuration.setUsername(node.username());
		configuration.setPassword(RedisPassword.of(node.password()));
		return configuration;
	}

}
