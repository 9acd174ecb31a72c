/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.connection;

import java.time.Duration;
import java.util.function.BiConsumer;

import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.JedisSource;
import redis.clients.jedis.DefaultJedisClientConfig;

/**
 * Creates the sources of Jedis connections. This class is loaded only if Jedis is in use.
 *
 * @param customizer receives the name of a node and the builder of its client
 */
public record JedisDriver(BiConsumer<String, DefaultJedisClientConfig.Builder> customizer) implements NodeDriver {

	@Override
	public ConnectionSource create(NodeConnection node, Duration connectTimeout) {
		return new JedisSource(node.servers(), node.sslBundle(), connectTimeout,
				(builder) -> this.customizer.accept(node.name(), builder));
	}

}
