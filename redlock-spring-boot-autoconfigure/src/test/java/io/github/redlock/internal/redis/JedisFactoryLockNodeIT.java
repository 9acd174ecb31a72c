/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/**
 * Runs the {@code LockNodeContract} tests against a node that uses the application's own
 * Jedis connection factory.
 */
class JedisFactoryLockNodeIT extends AbstractRedisLockNodeIT {

	private JedisConnectionFactory factory;

	@Override
	protected void connect(RedisLockNodes nodes, int port) {
		this.factory = new JedisConnectionFactory(new RedisStandaloneConfiguration("127.0.0.1", port));
		this.factory.afterPropertiesSet();
		this.factory.start();
		nodes.add("factory", new SharedFactory(this.factory), null);
	}

	@Override
	protected void disconnect() {
		this.factory.destroy();
	}

}
