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
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration.JedisClientConfigurationBuilder;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.mockito.Mockito.mock;

/** Creates customized Jedis settings, or skips a test if its Spring version cannot. */
final class JedisCustomizers {

	private static final boolean CLIENT_CUSTOMIZER = ClassUtils.hasMethod(JedisClientConfiguration.class,
			"getClientCustomizer");

	private JedisCustomizers() {
	}

	static void assumeRedisClient() {
		assumeTrue(CLIENT_CUSTOMIZER, "Requires Spring Data Redis 4.1");
	}

	static JedisClientConfiguration config(JedisClientConfigBuilderCustomizer customizer) {
		return customize(JedisClientConfiguration.builder(), customizer);
	}

	/**
	 * Create settings with a pool, which Spring Data Redis 3.5 does not use by default.
	 */
	static JedisClientConfiguration pooled(JedisClientConfigBuilderCustomizer customizer) {
		return customize(JedisClientConfiguration.builder().usePooling().and(), customizer);
	}

	private static JedisClientConfiguration customize(JedisClientConfigurationBuilder builder,
			JedisClientConfigBuilderCustomizer customizer) {
		ReflectionTestUtils.invokeMethod(builder, CLIENT_CUSTOMIZER ? "customizeClientConfig" : "customize",
				customizer);
		return builder.build();
	}

	static JedisClientConfiguration client(int port, JedisClientConfig config) {
		assumeRedisClient();
		return JedisClientConfiguration.builder()
			.customizeClient((client) -> ((StandaloneClientBuilder<?>) client).hostAndPort("127.0.0.1", port)
				.clientConfig(config))
			.build();
	}

	static JedisClientConfiguration unchangedClient() {
		assumeRedisClient();
		return JedisClientConfiguration.builder().customizeClient((client) -> {
		}).build();
	}

	static JedisClientConfiguration clientWithoutPool() {
		assumeRedisClient();
		return JedisClientConfiguration.builder()
			.customizeClient((client) -> client.connectionProvider(mock(ConnectionProvider.class)))
			.build();
	}

}
