/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisClusterConnection;
import org.springframework.data.redis.connection.RedisClusterNode;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisNode;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.util.StringUtils;

/**
 * Reads the topology of a Redis Cluster through the driver, and connects to its shards.
 *
 * @param cluster the connector for the cluster as a whole
 */
public record ClusterConnector(NodeConnector cluster) {

	/** Return whether a factory is a Jedis or Lettuce factory for a Redis Cluster. */
	public static boolean supports(RedisConnectionFactory factory) {
		return configurationOf(factory) != null;
	}

	private static @Nullable RedisClusterConfiguration configurationOf(RedisConnectionFactory factory) {
		return (factory instanceof LettuceConnectionFactory lettuce) ? lettuce.getClusterConfiguration()
				: (factory instanceof JedisConnectionFactory jedis) ? jedis.getClusterConfiguration() : null;
	}

	/**
	 * Return the hash slots of each master that serves any. This method blocks. It uses a
	 * new client, because an existing client can have an outdated topology.
	 * @param known the servers to ask in addition to the configured seeds
	 */
	public Map<Address, int[]> readTopology(Collection<Address> known) {
		NodeConnector connector = connectorFor((configured) -> {
			RedisClusterConfiguration servers = new RedisClusterConfiguration();
			servers.setClusterNodes(configured.getClusterNodes());
			known.forEach((address) -> servers.clusterNode(address.host, address.port));
			return servers;
		});
		return connector.withFactory((factory) -> {
			Map<Address, int[]> masters = new HashMap<>();
			try (RedisClusterConnection connection = (RedisClusterConnection) connector.connect(factory)) {
				for (RedisClusterNode server : connection.clusterGetNodes()) {
					int[] slots = server.getSlotRange().getSlotsArray();
					if (slots.length > 0) {
						masters.put(addressOf(server, factory), slots);
					}
				}
			}
			return masters;
		});
	}

	/**
	 * Return the address of a server. With TLS, Jedis connects to the announced host
	 * name, if any, because the certificate is issued for that name. The only server of a
	 * cluster may not know its own address.
	 */
	private static Address addressOf(RedisClusterNode server, RedisConnectionFactory factory) {
		boolean byName = factory instanceof JedisConnectionFactory jedis && jedis.isUseSsl();
		RedisNode seed = Objects.requireNonNull(configurationOf(factory)).getClusterNodes().iterator().next();
		String host = Stream.of(byName ? server.getName() : null, server.getHost(), seed.getHost())
			.filter(StringUtils::hasText)
			.findFirst()
			.orElseThrow();
		return new Address(host, Objects.requireNonNull(server.getPort()));
	}

	/**
	 * Open a connection to one shard. The connection has the cluster's current settings,
	 * but does not follow redirects.
	 */
	public DriverConnection openShard(Address address) {
		return connectorFor((configured) -> new RedisStandaloneConfiguration(address.host, address.port))
			.openForScripts();
	}

	/** Create a connector for other addresses that has the cluster's current settings. */
	private <T extends RedisConfiguration & RedisConfiguration.WithAuthentication> NodeConnector connectorFor(
			Function<RedisClusterConfiguration, T> addresses) {
		Duration connectTimeout = this.cluster.connectTimeout();
		return new NodeConnector(this.cluster.node(), () -> this.cluster.withFactory((factory) -> {
			RedisClusterConfiguration configured = Objects.requireNonNull(configurationOf(factory));
			T servers = addresses.apply(configured);
			servers.setUsername(configured.getUsername());
			servers.setPassword(configured.getPassword());
			return NodeConnector.copy(factory, servers, connectTimeout);
		}), true, connectTimeout, this.cluster.readTimeout());
	}

	/** The address of one server in the cluster. */
	public record Address(String host, int port) {

		@Override
		public String toString() {
			return this.host + ":" + this.port;
		}

	}

}
