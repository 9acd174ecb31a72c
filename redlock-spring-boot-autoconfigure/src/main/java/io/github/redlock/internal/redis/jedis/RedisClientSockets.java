/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.jedis;

import java.time.Duration;
import java.util.Optional;

import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.util.Pool;

import org.springframework.data.redis.RedisConnectionFailureException;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/**
 * Opens sockets as the pool of an application's {@link RedisClient} does, but keeps them
 * out of that pool, whose sockets can still lead to a former master. Only the pool's
 * object factory knows the settings of a customized client. This class requires Jedis
 * 7.2. Thread-safe.
 */
final class RedisClientSockets {

	private final Pool<Connection> pool;

	private RedisClientSockets(RedisClient client) {
		try {
			this.pool = client.getPool();
		}
		catch (ClassCastException ex) {
			// Jedis has no method that reveals the type of the connection provider.
			throw new ConnectionFailure(
					"the application's Jedis client has a custom connection provider without a pool; list the server in redlock.nodes",
					ex);
		}
	}

	/**
	 * Return the sockets of a running factory, unless a subclass provides another client.
	 */
	static Optional<RedisClientSockets> of(JedisConnectionFactory factory) {
		try (RedisConnection connection = factory.getConnection()) {
			return (connection.getNativeConnection() instanceof RedisClient client)
					? Optional.of(new RedisClientSockets(client)) : Optional.empty();
		}
	}

	/**
	 * Open a connection that is replaced when the pool closes. A proxy or a subclass may
	 * then delegate to a factory for another server, as after a refresh of its settings.
	 */
	DriverConnection openUntilPoolCloses(String node, Duration readTimeout) {
		DriverConnection connection = open(node, readTimeout);
		connection.watchWith(this.pool::isClosed);
		return connection;
	}

	DriverConnection open(String node, Duration readTimeout) {
		Jedis jedis = connect();
		JedisDriverConnection connection = new JedisDriverConnection(node, jedis, jedis::close, () -> {
		});
		connection.setReadTimeout(readTimeout);
		return connection;
	}

	private Jedis connect() {
		try {
			return new Jedis(this.pool.getFactory().makeObject().getObject());
		}
		catch (Exception ex) {
			throw new RedisConnectionFailureException("Cannot open a Jedis connection", ex);
		}
	}

}
