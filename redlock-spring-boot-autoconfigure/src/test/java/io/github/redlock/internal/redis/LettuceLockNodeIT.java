/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import org.junit.jupiter.api.Tag;

import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Runs the {@code LockNodeContract} tests against a node that uses the application's own
 * Lettuce connection factory.
 */
@Tag("long")
class LettuceLockNodeIT extends AbstractRedisLockNodeIT {

	private LettuceConnectionFactory factory;

	@Override
	protected void connect(RedisLockNodes nodes, int port) {
		this.factory = new LettuceConnectionFactory("127.0.0.1", port);
		this.factory.afterPropertiesSet();
		this.factory.start();
		nodes.add("lettuce", new SharedFactory(this.factory), null);
	}

	@Override
	protected void disconnect() {
		this.factory.destroy();
	}

}
