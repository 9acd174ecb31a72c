/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;

import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.FactorySource;
import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.driver.ServerName;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;

/**
 * Opens connections with an application's factory whose type reveals neither its driver
 * nor its settings, such as the wrapper of a monitoring library, or Redisson's factory.
 */
final class OpaqueFactorySource extends FactorySource<RedisConnectionFactory> {

	OpaqueFactorySource(RedisConnectionFactory factory, Unwrapper unwrapper) {
		super(factory, false, unwrapper);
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
	public ConnectionSource forServer(RedisStandaloneConfiguration server, @Nullable ServerName name, Purpose purpose,
			Duration connectTimeout) {
		throw new IllegalStateException("This factory has no Sentinel or cluster settings");
	}

}
