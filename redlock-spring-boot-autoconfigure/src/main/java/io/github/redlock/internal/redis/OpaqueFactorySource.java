/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.Optional;

import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.FactorySource;
import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.driver.ServerName;
import io.github.redlock.internal.redis.jedis.JedisFactorySource;
import io.github.redlock.internal.redis.lettuce.LettuceFactorySource;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;

/**
 * Opens connections with an application's factory whose type reveals neither its driver
 * nor its settings, such as the wrapper of a monitoring library, or Redisson's factory.
 * The driver is detected for each connection instead.
 */
final class OpaqueFactorySource extends FactorySource<RedisConnectionFactory> {

	OpaqueFactorySource(RedisConnectionFactory factory) {
		super(factory, false);
	}

	@Override
	public @Nullable RedisSentinelConfiguration sentinels() {
		return null;
	}

	@Override
	public @Nullable RedisClusterConfiguration cluster() {
		return null;
	}

	@Override
	public boolean usesTls() {
		return false;
	}

	@Override
	protected Optional<DriverConnection> unwrap(RedisConnection connection, String node, Purpose purpose,
			Duration readTimeout) {
		return LettuceFactorySource.unwrapLettuce(this, connection, purpose, readTimeout)
			.or(() -> JedisFactorySource.unwrapJedis(this, connection, node, purpose, readTimeout));
	}

	@Override
	public ConnectionSource forServer(RedisStandaloneConfiguration server, @Nullable ServerName name, Purpose purpose,
			Duration connectTimeout) {
		throw new IllegalStateException("This factory has no Sentinel or cluster settings");
	}

}
