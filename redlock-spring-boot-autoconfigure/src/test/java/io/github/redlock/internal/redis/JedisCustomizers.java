/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.builders.StandaloneClientBuilder;
import redis.clients.jedis.providers.ConnectionProvider;

import org.springframework.data.redis.connection.jedis.JedisClientConfigBuilderCustomizer;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;

import static org.mockito.Mockito.mock;

/** Creates customized Jedis settings. */
final class JedisCustomizers {

	private JedisCustomizers() {
	}

	static JedisClientConfiguration config(JedisClientConfigBuilderCustomizer customizer) {
		return JedisClientConfiguration.builder().customizeClientConfig(customizer).build();
	}

	static JedisClientConfiguration pooled(JedisClientConfigBuilderCustomizer customizer) {
		return JedisClientConfiguration.builder().usePooling().and().customizeClientConfig(customizer).build();
	}

	static JedisClientConfiguration client(int port, JedisClientConfig config) {
		return JedisClientConfiguration.builder()
			.customizeClient((client) -> ((StandaloneClientBuilder<?>) client).hostAndPort("127.0.0.1", port)
				.clientConfig(config))
			.build();
	}

	static JedisClientConfiguration unchangedClient() {
		return JedisClientConfiguration.builder().customizeClient((client) -> {
		}).build();
	}

	static JedisClientConfiguration clientWithoutPool() {
		return JedisClientConfiguration.builder()
			.customizeClient((client) -> client.connectionProvider(mock(ConnectionProvider.class)))
			.build();
	}

}
