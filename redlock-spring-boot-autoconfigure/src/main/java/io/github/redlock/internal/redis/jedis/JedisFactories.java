/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.jedis;

import java.time.Duration;
import java.util.Objects;

import io.github.redlock.internal.redis.driver.ServerName;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration.JedisClientConfigurationBuilder;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration.JedisSslClientConfigurationBuilder;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.util.StringUtils;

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
		JedisConnectionFactory factory = new JedisConnectionFactory(server,
				withoutPool(original.getClientConfiguration(), name, connectTimeout));
		// Create one Jedis instance for each connection.
		factory.setUseUnifiedJedis(false);
		factory.afterPropertiesSet();
		return factory;
	}

	private static JedisClientConfiguration withoutPool(JedisClientConfiguration original, @Nullable ServerName name,
			Duration timeout) {
		JedisClientConfigurationBuilder copy = JedisClientConfiguration.builder()
			.connectTimeout(timeout)
			.readTimeout(timeout)
			.protocol(original.getProtocol());
		original.getClientName().filter(StringUtils::hasText).ifPresent(copy::clientName);
		original.getClientConfigCustomizer().ifPresent(copy::customizeClientConfig);
		if (original.isUseSsl()) {
			JedisSslClientConfigurationBuilder ssl = copy.useSsl();
			original.getSslSocketFactory().ifPresent(ssl::sslSocketFactory);
			original.getHostnameVerifier().ifPresent(ssl::hostnameVerifier);
			// Add no parameters if there are none, because they would replace Jedis's
			// default verification.
			original.getSslParameters()
				.map((parameters) -> (name != null) ? name.addTo(parameters) : parameters)
				.ifPresent(ssl::sslParameters);
		}
		return copy.build();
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
