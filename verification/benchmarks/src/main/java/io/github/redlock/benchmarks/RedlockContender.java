/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.util.List;

import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.quorum.CommandTimeout;
import io.github.redlock.internal.redis.NodeSettings;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.internal.redis.ServerPolicy;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.internal.redis.jedis.JedisFactorySource;
import io.github.redlock.internal.redis.lettuce.LettuceFactorySource;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * The lock implementation of this library. Locks are renewed automatically, as they are
 * for annotated methods.
 */
final class RedlockContender implements Contender {

	static final String PREFIX = "redlock:";

	private final DefaultRedlock redlock;

	private final RedisLockNodes nodes;

	private final int permits;

	private final LockOptions options;

	RedlockContender(List<Integer> ports, Duration ttl) {
		this(ports, ttl, 1);
	}

	/**
	 * Create an implementation with the given permit count. With more than one permit,
	 * all callers lock the same resource.
	 */
	RedlockContender(List<Integer> ports, Duration ttl, int permits) {
		this(nodes(ports, false), ttl, permits);
	}

	RedlockContender(RedisLockNodes nodes, Duration ttl, int permits) {
		this.nodes = nodes;
		this.permits = permits;
		this.options = LockOptions.builder()
			.autoExtend(true)
			.waitTime(WAIT)
			.mode((permits == LockRequest.SHARED) ? LockMode.READ : LockMode.EXCLUSIVE)
			.permits((permits == LockRequest.SHARED) ? 1 : permits)
			.build();
		this.redlock = new DefaultRedlockBuilder().owner("")
			.closeTimeout(Duration.ZERO)
			.nodes(this.nodes.nodes())
			.ttl(ttl)
			.assemble();
	}

	static RedisLockNodes nodes(List<Integer> ports, boolean tls) {
		JedisClientConfiguration client = tls ? JedisClientConfiguration.builder()
			.useSsl()
			.sslSocketFactory(Certificate.INSTANCE.createClientContext().getSocketFactory())
			.build() : JedisClientConfiguration.defaultConfiguration();
		RedisLockNodes nodes = noNodes(PREFIX, ports.size());
		for (int port : ports) {
			String name = Nodes.HOST + ":" + port;
			nodes.add(new NodeSettings(name, name, Topology.DIRECT, null), () -> {
				JedisConnectionFactory factory = new JedisConnectionFactory(
						new RedisStandaloneConfiguration(Nodes.HOST, port), client);
				factory.setUseUnifiedJedis(false);
				factory.afterPropertiesSet();
				return JedisFactorySource.dedicated(factory);
			});
		}
		return nodes;
	}

	/** Create one node for a Redis Cluster. */
	static RedisLockNodes cluster(List<Integer> ports, boolean lettuce, String keyPrefix) {
		RedisClusterConfiguration servers = new RedisClusterConfiguration(
				ports.stream().map((port) -> Nodes.HOST + ":" + port).toList());
		RedisLockNodes nodes = noNodes(keyPrefix, 1);
		nodes.add(new NodeSettings("cluster", "cluster", Topology.CLUSTER, null),
				() -> lettuce ? LettuceFactorySource.dedicated(new LettuceConnectionFactory(servers))
						: JedisFactorySource.dedicated(new JedisConnectionFactory(servers)));
		return nodes;
	}

	/** Create one node for the master that the given Sentinels monitor. */
	static RedisLockNodes sentinel(List<Integer> ports) {
		RedisSentinelConfiguration servers = new RedisSentinelConfiguration().master(Nodes.MASTER);
		ports.forEach((port) -> servers.sentinel(Nodes.HOST, port));
		RedisLockNodes nodes = noNodes(PREFIX, 1);
		nodes.add(new NodeSettings("sentinel", "sentinel", Topology.SENTINEL, null),
				() -> JedisFactorySource.dedicated(new JedisConnectionFactory(servers)));
		return nodes;
	}

	private static RedisLockNodes noNodes(String keyPrefix, int count) {
		return new RedisLockNodes(keyPrefix, new ServerPolicy(null, Duration.ofSeconds(30), false),
				Duration.ofSeconds(1), CommandTimeout.of(null, count).readTimeout(), Duration.ofSeconds(1));
	}

	DefaultRedlock redlock() {
		return this.redlock;
	}

	@Override
	public @Nullable Object lock(String resource) {
		try {
			return this.redlock.acquire((this.permits == 1) ? resource : "shared", this.options);
		}
		catch (LockNotAcquiredException ex) {
			return null;
		}
	}

	@Override
	public void unlock(Object lock) {
		((LockHandle) lock).release();
	}

	@Override
	public void close() {
		this.redlock.close();
		this.nodes.close();
	}

}
