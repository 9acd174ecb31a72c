/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.github.redlock.internal.core.concurrent.DaemonThreads;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.FactorySource;
import io.github.redlock.internal.redis.driver.FactorySource.Unwrapper;
import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.internal.redis.jedis.JedisFactorySource;
import io.github.redlock.internal.redis.lettuce.LettuceFactorySource;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.topology.NodeConnector;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * The Redis nodes of one client. The connection factories of these nodes are deliberately
 * not beans, because Spring Boot configures the application's own Redis connection only
 * if there is no {@link RedisConnectionFactory} bean.
 */
public final class RedisLockNodes implements AutoCloseable {

	private final LockKeys keys;

	private final List<RedisLockNode> nodes = new ArrayList<>();

	private final ServerIdentities identities = new ServerIdentities();

	private final ServerCheck check;

	private final ServerCheck standaloneCheck;

	private final Duration connectTimeout;

	private final Duration readTimeout;

	private final Duration replicaTimeout;

	/**
	 * Create an empty set of nodes.
	 * @param keyPrefix the prefix of all keys
	 * @param restartQuarantine the minimum uptime of a server before it is used, or zero
	 * @param connectTimeout the timeout that applies separately to opening the socket and
	 * to the handshake
	 * @param readTimeout how long to wait for a reply before replacing the connection
	 * @param replicaTimeout how long a server waits for its replicas
	 */
	public RedisLockNodes(String keyPrefix, Duration restartQuarantine, Duration connectTimeout, Duration readTimeout,
			Duration replicaTimeout) {
		this.keys = new LockKeys(keyPrefix);
		this.connectTimeout = connectTimeout;
		this.readTimeout = readTimeout;
		this.replicaTimeout = replicaTimeout;
		// Computing the hash tags for the key names is slow, so start the computation in
		// the background instead of delaying the first lock request.
		DaemonThreads.create("redlock-keys", () -> this.keys.fenceKey(0)).start();
		this.check = new ServerCheck(restartQuarantine, this.identities, false);
		this.standaloneCheck = new ServerCheck(restartQuarantine, this.identities, true);
	}

	/** Return the nodes in the order in which they were added. */
	public List<LockNode> nodes() {
		return List.copyOf(this.nodes);
	}

	/**
	 * Add a node that uses an existing connection factory. The caller remains responsible
	 * for destroying the factory. For Sentinel and Redis Cluster, the node opens
	 * dedicated connections with the factory's settings.
	 * @param name the unique node name
	 * @param connectionFactory a started factory for any driver and topology
	 * @param waitForReplicas see {@link NodeSettings#waitForReplicas()}
	 */
	public void add(String name, RedisConnectionFactory connectionFactory, @Nullable Integer waitForReplicas) {
		ConnectionSource source = sourceOf(connectionFactory);
		add(new NodeConnector(name, () -> source, this.connectTimeout, this.readTimeout),
				new NodeSettings(name, name, Topology.of(source), waitForReplicas), this.check);
	}

	private static ConnectionSource sourceOf(RedisConnectionFactory factory) {
		Unwrapper unwrapper = RedisLockNodes::unwrapAnyDriver;
		if (factory instanceof LettuceConnectionFactory lettuce) {
			return LettuceFactorySource.shared(lettuce, unwrapper);
		}
		if (factory instanceof JedisConnectionFactory jedis) {
			return JedisFactorySource.shared(jedis, unwrapper);
		}
		return new OpaqueFactorySource(factory, unwrapper);
	}

	/**
	 * Detect the driver for each connection, because a wrapper or a subclass of a factory
	 * can return the connections of any driver.
	 */
	private static Optional<DriverConnection> unwrapAnyDriver(FactorySource<?> source, RedisConnection connection,
			String node, Purpose purpose, Duration readTimeout) {
		return LettuceFactorySource.unwrap(source, connection, node, purpose, readTimeout)
			.or(() -> JedisFactorySource.unwrap(source, connection, node, purpose, readTimeout));
	}

	/**
	 * Add a node that asks for a new source for each connection. Addresses, credentials
	 * and certificates can therefore change while locks are in use.
	 * @param sources a thread-safe supplier, which may block. If it throws an exception,
	 * the connection attempt fails
	 */
	public void add(NodeSettings settings, Supplier<ConnectionSource> sources) {
		add(new NodeConnector(settings.name(), sources, this.connectTimeout, this.readTimeout), settings,
				this.standaloneCheck);
	}

	private void add(NodeConnector connector, NodeSettings settings, ServerCheck check) {
		this.identities.expect(connector.node());
		this.nodes.add(new RedisLockNode(connector, settings, this.keys, check, this.replicaTimeout));
	}

	/**
	 * Return a description of the problem if two nodes point to the same server or if a
	 * node points to an unsupported server.
	 * @param timeout how long to wait for the first connection attempt of each node
	 */
	public Optional<String> findSharedServer(Duration timeout) {
		return this.identities.problem(timeout.toMillis());
	}

	/**
	 * Close each connection as soon as it is idle, for example before a JVM checkpoint.
	 * The next request opens a new connection.
	 */
	public void disconnect() {
		this.nodes.forEach(RedisLockNode::closeConnection);
	}

	/**
	 * Close the nodes, but not the connection factories that the caller supplied. Calling
	 * this method again has no effect.
	 */
	@Override
	public void close() {
		this.nodes.forEach(LockNode::close);
	}

}
