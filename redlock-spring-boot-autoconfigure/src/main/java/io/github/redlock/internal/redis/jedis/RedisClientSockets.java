/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.jedis;

import java.time.Duration;

import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.util.Pool;

import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/**
 * Opens sockets as the pool of an application's {@link RedisClient} does, but keeps them
 * out of that pool, whose sockets can still lead to a former master. Only the pool's
 * object factory knows the settings of a customized client. Thread-safe.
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

	/** Return the sockets of a running factory. */
	static RedisClientSockets of(JedisConnectionFactory factory) {
		try (RedisConnection connection = factory.getConnection()) {
			if (connection.getNativeConnection() instanceof RedisClient client) {
				return new RedisClientSockets(client);
			}
			throw new ConnectionFailure(
					"the application's subclass of the Jedis factory hides its client; list the server in redlock.nodes",
					null);
		}
	}

	/**
	 * Open a connection that is replaced when the pool closes. A subclass may then
	 * delegate to a factory for another server, as after a refresh of its settings.
	 */
	DriverConnection openUntilPoolCloses(String node, Duration readTimeout) {
		DriverConnection connection = open(node, readTimeout);
		connection.watchWith(this.pool::isClosed);
		return connection;
	}

	DriverConnection open(String node, Duration readTimeout) {
		JedisDriverConnection connection = new JedisDriverConnection(node, connect(), () -> {
		});
		connection.setReadTimeout(readTimeout);
		return connection;
	}

	private Jedis connect() {
		try {
			return new Jedis(this.pool.getFactory().makeObject().getObject());
		}
		catch (Exception ex) {
			throw new DataAccessResourceFailureException("Cannot open a Jedis connection", ex);
		}
	}

}
