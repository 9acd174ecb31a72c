/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.lettuce;

import java.time.Duration;
import java.util.Optional;

import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.FactorySource;
import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.driver.ServerName;
import io.github.redlock.internal.redis.driver.SpringDataConnection;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnection;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Opens connections with a Lettuce factory. This class must load without Lettuce, because
 * {@link #unwrap} receives the connections of any driver.
 */
public final class LettuceFactorySource extends FactorySource<LettuceConnectionFactory> {

	private LettuceFactorySource(LettuceConnectionFactory factory, boolean dedicated, Unwrapper unwrapper) {
		super(factory, dedicated, unwrapper);
	}

	/** Use a started factory that belongs to the application. */
	public static ConnectionSource shared(LettuceConnectionFactory factory, Unwrapper unwrapper) {
		return new LettuceFactorySource(factory, false, unwrapper);
	}

	/**
	 * Use a factory for one connection, and destroy it afterward.
	 * @param factory a factory that is started, unless it only supplies the settings of
	 * Sentinel or a Redis Cluster
	 */
	public static ConnectionSource dedicated(LettuceConnectionFactory factory) {
		return new LettuceFactorySource(factory, true, LettuceFactorySource::unwrap);
	}

	@Override
	public @Nullable RedisSentinelConfiguration sentinels() {
		return factory().getSentinelConfiguration();
	}

	@Override
	public @Nullable RedisClusterConfiguration cluster() {
		return factory().getClusterConfiguration();
	}

	@Override
	public boolean usesTls() {
		return factory().isUseSsl();
	}

	/** Unwrap a connection of any source, if it uses Lettuce. */
	public static Optional<DriverConnection> unwrap(FactorySource<?> source, RedisConnection connection, String node,
			Purpose purpose, Duration readTimeout) {
		if (!(connection instanceof LettuceConnection lettuce)) {
			return Optional.empty();
		}
		if (purpose == Purpose.SUBSCRIPTION) {
			LettuceConnection unpooled = LettuceFactories.withoutPool(source.factory(), lettuce);
			Runnable disconnect = LettuceDriverConnection.closeAction(source.factory(), unpooled);
			return Optional.of(new SpringDataConnection(unpooled, disconnect, source::release));
		}
		return Optional.of(new LettuceDriverConnection(source.factory(), source.isDedicated(), lettuce, readTimeout,
				source::release));
	}

	@Override
	public ConnectionSource forServer(RedisStandaloneConfiguration server, @Nullable ServerName name, Purpose purpose,
			Duration connectTimeout) {
		return dedicated(LettuceFactories.dedicatedCopy(factory(), server, name, purpose, connectTimeout));
	}

}
