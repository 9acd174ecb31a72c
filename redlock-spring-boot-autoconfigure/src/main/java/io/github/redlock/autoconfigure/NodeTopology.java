package io.github.redlock.autoconfigure;

import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration.WithPassword;
import org.springframework.data.redis.connection.RedisPassword;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;

import io.github.redlock.autoconfigure.RedlockConnectionDetails.Cluster;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Sentinel;

/**
 * Converts the settings of a node to a Spring Data {@link RedisConfiguration}.
 */
final class NodeTopology {

	private NodeTopology() {
	}

	static RedisConfiguration of(Node node) {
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
