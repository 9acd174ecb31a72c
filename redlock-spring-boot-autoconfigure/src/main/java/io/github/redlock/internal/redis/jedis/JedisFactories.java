/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.jedis;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Objects;

import io.github.redlock.internal.redis.driver.ServerName;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/**
 * Connects to single servers with the settings of an application's Jedis factory. This
 * class requires Jedis and its optional pool classes.
 */
final class JedisFactories {

	private JedisFactories() {
	}

	/** Return whether a factory has settings that a {@link #dedicatedCopy} lacks. */
	static boolean customizesClient(JedisConnectionFactory factory) {
		return factory.isUseUnifiedJedis() && factory.getClientConfiguration().getClientCustomizer().isPresent();
	}

	/**
	 * Create a factory for one server that has the client settings of another factory.
	 */
	static JedisConnectionFactory dedicatedCopy(JedisConnectionFactory original, RedisStandaloneConfiguration server,
			@Nullable ServerName name, Duration connectTimeout) {
		JedisClientConfiguration configuration = original.getClientConfiguration();
		// Use a proxy, because the builder cannot turn the pool off.
		InvocationHandler overrides = (_, method, arguments) -> switch (method.getName()) {
			case "isUsePooling" -> false;
			case "getConnectTimeout", "getReadTimeout" -> connectTimeout;
			// Add no parameters if there are none, because they would replace Jedis's
			// default verification.
			case "getSslParameters" ->
				configuration.getSslParameters().map((ssl) -> (name != null) ? name.addTo(ssl) : ssl);
			default -> method.invoke(configuration, arguments);
		};
		JedisConnectionFactory factory = new JedisConnectionFactory(server,
				(JedisClientConfiguration) Proxy.newProxyInstance(JedisClientConfiguration.class.getClassLoader(),
						new Class<?>[] { JedisClientConfiguration.class }, overrides));
		// Create one Jedis instance for each connection.
		factory.setUseUnifiedJedis(false);
		factory.afterPropertiesSet();
		return factory;
	}

	/**
	 * Start a factory with all settings of a standalone factory. Do not destroy the copy,
	 * because that would close what the customizer shares with the original, such as a
	 * connection provider.
	 */
	static JedisConnectionFactory startedCopy(JedisConnectionFactory original) {
		JedisConnectionFactory copy = new JedisConnectionFactory(
				Objects.requireNonNull(original.getStandaloneConfiguration()), original.getClientConfiguration());
		copy.afterPropertiesSet();
		return copy;
	}

}
