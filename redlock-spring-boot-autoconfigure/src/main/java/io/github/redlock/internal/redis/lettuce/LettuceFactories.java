/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.lettuce;

import java.time.Duration;

import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.driver.ServerName;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TimeoutOptions;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration.LettuceClientConfigurationBuilder;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.lettuce.RedisCredentialsProviderFactory;

/**
 * Connects to single servers with the settings of another Lettuce factory. This class
 * requires Lettuce.
 */
final class LettuceFactories {

	private LettuceFactories() {
	}

	/**
	 * Create a factory for dedicated connections that has the client settings of another
	 * factory, but does not reconnect automatically.
	 */
	static LettuceConnectionFactory dedicatedCopy(LettuceConnectionFactory original,
			RedisStandaloneConfiguration server, @Nullable ServerName name, Purpose purpose, Duration connectTimeout) {
		LettuceClientConfiguration configuration = original.getClientConfiguration();
		ClientOptions options = configuration.getClientOptions().orElseGet(ClientOptions::create);
		SslOptions ssl = options.getSslOptions();
		LettuceClientConfigurationBuilder builder = LettuceClientConfiguration.builder()
			.clientName("redlock")
			.commandTimeout(connectTimeout)
			.shutdownQuietPeriod(Duration.ZERO)
			.clientOptions(options.mutate()
				.sslOptions((name != null)
						? ssl.mutate().sslParameters(() -> name.addTo(ssl.createSSLParameters())).build() : ssl)
				.timeoutOptions(TimeoutOptions.create())
				.socketOptions(options.getSocketOptions().mutate().connectTimeout(connectTimeout).build())
				.build());
		configuration.getClientResources().ifPresent(builder::clientResources);
		configuration.getRedisCredentialsProviderFactory()
			.map((credentials) -> credentialsFor(purpose, original, credentials))
			.ifPresent(builder::redisCredentialsProviderFactory);
		if (configuration.isUseSsl()) {
			builder.useSsl().verifyPeer(configuration.getVerifyMode());
		}
		return DedicatedLettuceFactory.start(server, builder);
	}

	/** Use the application's credentials for Sentinel if a connection leads to one. */
	private static RedisCredentialsProviderFactory credentialsFor(Purpose purpose, LettuceConnectionFactory original,
			RedisCredentialsProviderFactory credentials) {
		RedisSentinelConfiguration sentinels = original.getSentinelConfiguration();
		return (sentinels == null) ? credentials : new RedisCredentialsProviderFactory() {

			@Override
			public @Nullable RedisCredentialsProvider createCredentialsProvider(RedisConfiguration server) {
				return (purpose == Purpose.DISCOVERY) ? credentials.createSentinelCredentialsProvider(sentinels)
						: credentials.createCredentialsProvider(sentinels);
			}

		};
	}

}
