/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.Collection;
import java.util.Objects;
import java.util.stream.Collectors;

import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.NodeConnection;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.NamedNode;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisNode;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisSocketConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.util.ClassUtils;

/**
 * Describes where a node stores its locks, so that an operator can compare two instances.
 * A description comes from the settings alone, and contains no credentials. It never uses
 * the {@code toString()} of a foreign object, which can contain or even fetch them.
 */
final class NodeLocation {

	private NodeLocation() {
	}

	/** Describe a factory of the application, as far as its public methods allow. */
	static String of(RedisConnectionFactory factory) {
		try {
			if (factory instanceof LettuceConnectionFactory lettuce) {
				String location = of(lettuce.getSentinelConfiguration(), lettuce.getClusterConfiguration(),
						lettuce.getSocketConfiguration(), lettuce.getHostName(), lettuce.getPort(),
						lettuce.getDatabase());
				// No public method tells that topology from a standalone server.
				return location.startsWith("localhost:6379 ")
						? location.replace(")", "; also reported for any static master/replica setup)") : location;
			}
			if (factory instanceof JedisConnectionFactory jedis) {
				return of(jedis.getSentinelConfiguration(), jedis.getClusterConfiguration(), null, jedis.getHostName(),
						jedis.getPort(), jedis.getDatabase());
			}
		}
		catch (RuntimeException ex) {
			// A subclass can need a current tenant to answer, which must not fail the
			// startup.
		}
		return "an address that " + ClassUtils.getUserClass(factory).getName() + " does not reveal";
	}

	/** Describe a node to which the library opens its own connections. */
	static String of(NodeConnection node) {
		RedisConfiguration servers = node.servers();
		return of((servers instanceof RedisSentinelConfiguration sentinels) ? sentinels : null,
				(servers instanceof RedisClusterConfiguration cluster) ? cluster : null, null, node.host(), node.port(),
				node.database());
	}

	private static String of(@Nullable RedisSentinelConfiguration sentinels,
			@Nullable RedisClusterConfiguration cluster, @Nullable RedisSocketConfiguration socket,
			@Nullable String host, int port, int database) {
		if (cluster != null) {
			return "cluster " + addresses(cluster.getClusterNodes());
		}
		String server = (socket != null) ? "socket " + socket.getSocket() : address(host, port);
		if (sentinels != null) {
			NamedNode master = sentinels.getMaster();
			server = "master '" + ((master != null) ? master.getName() : "") + "' of the Sentinels "
					+ addresses(sentinels.getSentinels());
		}
		return server + " (database " + database + ")";
	}

	private static String addresses(Collection<RedisNode> nodes) {
		return nodes.stream()
			.map((node) -> address(node.getHost(), node.getPort()))
			.sorted()
			.collect(Collectors.joining(", ", "[", "]"));
	}

	private static String address(@Nullable String host, @Nullable Integer port) {
		return new Address(Objects.requireNonNullElse(host, ""), Objects.requireNonNullElse(port, 0)).toString();
	}

}
