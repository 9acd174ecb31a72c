/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.time.Duration;

import io.github.redlock.internal.redis.script.ConnectionFailure;
import org.apache.commons.pool2.PooledObjectFactory;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;

import org.springframework.data.redis.RedisConnectionFailureException;

/**
 * Opens sockets as the pool of an application's {@link RedisClient} does, but keeps them
 * out of that pool, whose sockets can still lead to a former master. Only the pool's
 * object factory knows the settings of a customized client. This class requires Jedis
 * 7.2. Thread-safe.
 */
final class RedisClientSockets {

	private final PooledObjectFactory<Connection> factory;

	RedisClientSockets(Object client) {
		try {
			this.factory = ((RedisClient) client).getPool().getFactory();
		}
		catch (ClassCastException ex) {
			// Jedis has no method that reveals the type of the connection provider.
			throw new ConnectionFailure(
					"the application's Jedis client has a custom connection provider without a pool; list the server in redlock.nodes",
					ex);
		}
	}

	static boolean supports(Object client) {
		return client instanceof RedisClient;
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
			return new Jedis(this.factory.makeObject().getObject());
		}
		catch (Exception ex) {
			throw new RedisConnectionFailureException("Cannot open a Jedis connection", ex);
		}
	}

}
