/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

import io.github.redlock.internal.concurrent.BackgroundLogger;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import org.slf4j.Logger;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.Lifecycle;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnection;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Opens connections to one node.
 *
 * @param node the node name
 * @param factories supplies a factory for each connection
 * @param dedicated whether a new factory is created for each connection and destroyed
 * when that connection is closed. This lets each new connection use the current address
 * and credentials
 * @param connectTimeout the timeout for opening a socket, and for the handshake
 * @param readTimeout how long to wait for a reply before closing the connection
 */
public record NodeConnector(String node, Supplier<? extends RedisConnectionFactory> factories, boolean dedicated,
		Duration connectTimeout, Duration readTimeout) {

	private static final Logger logger = BackgroundLogger.of(NodeConnector.class);

	/**
	 * Create a connector for a connection factory of the application. With Sentinel, the
	 * connector uses dedicated copies of the factory. A shared Lettuce connection would
	 * stay on the former master after a failover, and a shared Jedis client does not
	 * always support pipelining.
	 */
	public static NodeConnector of(String node, RedisConnectionFactory factory, Duration connectTimeout,
			Duration readTimeout) {
		RedisConfiguration sentinel = (factory instanceof LettuceConnectionFactory lettuce)
				? lettuce.getSentinelConfiguration()
				: (factory instanceof JedisConnectionFactory jedis) ? jedis.getSentinelConfiguration() : null;
		return new NodeConnector(node, () -> (sentinel != null) ? copy(factory, sentinel, connectTimeout) : factory,
				sentinel != null, connectTimeout, readTimeout);
	}

	/** Create a factory for other servers that has the same driver and settings. */
	static RedisConnectionFactory copy(RedisConnectionFactory original, RedisConfiguration servers,
			Duration connectTimeout) {
		return (original instanceof LettuceConnectionFactory lettuce)
				? LettuceDriverConnection.dedicatedCopy(lettuce, servers, connectTimeout) : JedisDriverConnection
					.createFactory(servers, ((JedisConnectionFactory) original).getClientConfiguration());
	}

	/** Apply a function to a factory that has the node's current settings. */
	<T> T withFactory(Function<RedisConnectionFactory, T> action) {
		RedisConnectionFactory factory = this.factories.get();
		try {
			return action.apply(factory);
		}
		finally {
			destroy(factory);
		}
	}

	public DriverConnection openForScripts() {
		return open(true);
	}

	public DriverConnection openForSubscription() {
		return open(false);
	}

	private DriverConnection open(boolean forScripts) {
		RedisConnectionFactory factory = this.factories.get();
		Runnable onClose = () -> destroy(factory);
		try {
			RedisConnection connection = connect(factory);
			if (connection instanceof LettuceConnection lettuce && forScripts) {
				return new LettuceDriverConnection(this.node, factory, this.dedicated, lettuce, this.readTimeout,
						onClose);
			}
			// Detect Jedis by the class of the native connection, which also works if
			// the Spring Data Redis connection is wrapped in a decorator.
			if (connection instanceof LettuceConnection
					|| !connection.getNativeConnection().getClass().getName().startsWith("redis.clients.")) {
				return new DriverConnection(connection, onClose);
			}
			return forScripts
					? JedisDriverConnection.of(factory, connection, this.dedicated ? this.readTimeout : null, onClose)
					: new JedisSubscription(this.node, connection, onClose);
		}
		catch (RuntimeException ex) {
			onClose.run();
			boolean tls = (factory instanceof LettuceConnectionFactory lettuce) ? lettuce.isUseSsl()
					: (factory instanceof JedisConnectionFactory jedis && jedis.isUseSsl());
			throw ConnectionFailure.onOpening(ex, tls);
		}
	}

	/** Open a connection, and start the factory first if it is a dedicated one. */
	RedisConnection connect(RedisConnectionFactory factory) {
		if (this.dedicated && factory instanceof Lifecycle lifecycle && !lifecycle.isRunning()) {
			lifecycle.start();
		}
		return factory.getConnection();
	}

	private void destroy(RedisConnectionFactory factory) {
		if (this.dedicated && factory instanceof DisposableBean disposable) {
			try {
				disposable.destroy();
			}
			catch (Exception ex) {
				logger.debug("Failed to destroy the connection factory of node {}", this.node, ex);
			}
		}
	}
}
