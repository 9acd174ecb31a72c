/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.jedis;

import java.time.Duration;
import java.util.function.BiConsumer;

import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.NodeConnection;
import io.github.redlock.internal.redis.driver.NodeDriver;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.DefaultJedisClientConfig;

/**
 * Creates the sources of Jedis connections. This class is loaded only if Jedis is in use.
 *
 * @param customizer receives the name of a node and the builder of its client, or
 * {@code null} for the default settings
 */
public record JedisDriver(
		@Nullable BiConsumer<String, DefaultJedisClientConfig.Builder> customizer) implements NodeDriver {

	/** Create a driver with the default settings. */
	public JedisDriver() {
		this(null);
	}

	@Override
	public ConnectionSource create(NodeConnection node, Duration connectTimeout) {
		return new JedisSocketSource(node.servers(), node.sslBundle(), connectTimeout, (builder) -> {
			if (this.customizer != null) {
				this.customizer.accept(node.name(), builder);
			}
		});
	}

}
