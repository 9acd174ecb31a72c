/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.core.concurrent.DaemonThreads;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.topology.NodeConnector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Redis nodes of one client. The connection factories of these nodes are deliberately
 * not beans, because Spring Boot configures the application's own Redis connection only
 * if there is no {@code RedisConnectionFactory} bean.
 */
public final class RedisLockNodes implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(RedisLockNodes.class);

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
	 * @param policy how to treat servers that can lose keys
	 * @param connectTimeout the timeout that applies separately to opening the socket and
	 * to the handshake
	 * @param readTimeout how long to wait for a reply before replacing the connection
	 * @param replicaTimeout how long a server waits for its replicas
	 */
	public RedisLockNodes(String keyPrefix, ServerPolicy policy, Duration connectTimeout, Duration readTimeout,
			Duration replicaTimeout) {
		this.keys = new LockKeys(keyPrefix);
		this.connectTimeout = connectTimeout;
		this.readTimeout = readTimeout;
		this.replicaTimeout = replicaTimeout;
		// Computing the hash tags for the key names is slow, so start the computation in
		// the background instead of delaying the first lock request.
		DaemonThreads.create("redlock-keys", () -> this.keys.fenceKey(0)).start();
		this.check = new ServerCheck(policy, this.identities, false);
		this.standaloneCheck = new ServerCheck(policy, this.identities, true);
	}

	/** Return the nodes in the order in which they were added. */
	public List<LockNode> nodes() {
		return List.copyOf(this.nodes);
	}

	/**
	 * Add a node that uses the settings of an application's connection factory. The
	 * caller remains responsible for destroying the factory.
	 * @param name the unique node name
	 * @param waitForReplicas see {@link NodeSettings#waitForReplicas()}
	 */
	void add(String name, SharedFactory factory, @Nullable Integer waitForReplicas) {
		add(new NodeConnector(name, factory, this.connectTimeout, this.readTimeout),
				new NodeSettings(name, name, Topology.of(factory.get()), waitForReplicas), this.check);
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
		this.nodes.add(new RedisLockNode(connector, settings, this.keys, check, this.replicaTimeout));
	}

	/**
	 * Return a description of the problem if two nodes point to the same server or if a
	 * node points to an unsupported server.
	 * @param timeout how long to wait for the first probe of each server
	 */
	public Optional<String> findSharedServer(Duration timeout) {
		awaitFirstProbes(timeout);
		return this.identities.problem();
	}

	private void awaitFirstProbes(Duration timeout) {
		try {
			CompletableFuture
				.allOf(this.nodes.stream()
					.map((node) -> node.dispatcher().firstProbe())
					.toArray(CompletableFuture<?>[]::new))
				.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (TimeoutException | ExecutionException ex) {
			logger.debug("Some Redis servers have not answered their first probe", ex);
		}
		catch (InterruptedException _) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * Return the error that must fail the startup if a server that has responded so far
	 * can lose locks, and the operator has not accepted that.
	 */
	public Optional<RedlockConfigurationException> findUnsafeServer() {
		return this.identities.eviction()
			.map((server) -> new RedlockConfigurationException(
					server + ", so it can evict a held lock and grant it to a second caller.",
					"Set maxmemory-policy noeviction on the server, and keep spare memory. If a cache relies on eviction,"
							+ " stop all instances and move the locks to a separate server. To start anyway and accept two"
							+ " holders of a lock, set redlock.allow-eviction=true or call allowEviction(true) on the builder."))
			.or(this::findUnawaitedReplicas);
	}

	private Optional<RedlockConfigurationException> findUnawaitedReplicas() {
		return this.nodes.stream()
			.flatMap((node) -> node.dispatcher().unawaitedReplicas().stream())
			.findFirst()
			.map((problem) -> new RedlockConfigurationException(problem + ".",
					"Let the library wait for the replicas as described. To start anyway and accept that a failover can lose"
							+ " locks, set redlock.wait-for-replicas=0 or call waitForReplicas(0) on the builder."));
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
