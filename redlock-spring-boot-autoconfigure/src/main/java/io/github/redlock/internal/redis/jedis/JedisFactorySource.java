/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.jedis;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.FactorySource;
import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.driver.ServerName;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/**
 * Opens connections with a Jedis factory. This class must load without Jedis, because
 * {@link #unwrap} receives the connections of any driver.
 */
public final class JedisFactorySource extends FactorySource<JedisConnectionFactory> {

	private static final Logger logger = BackgroundLogger.of(JedisFactorySource.class);

	@GuardedBy("this")
	private @Nullable RedisClientSockets sockets;

	private JedisFactorySource(JedisConnectionFactory factory, boolean dedicated, Unwrapper unwrapper) {
		super(factory, dedicated, unwrapper);
	}

	/** Use a started factory that belongs to the application. */
	public static ConnectionSource shared(JedisConnectionFactory factory, Unwrapper unwrapper) {
		if ((factory.isRedisSentinelAware() || factory.isRedisClusterAware())
				&& JedisFactories.customizesClient(factory)) {
			logger.warn("Locks ignore customizeClient() on a Jedis connection factory for Sentinel or Redis Cluster."
					+ " If it sets addresses, a database, credentials or TLS, configure the node with these settings in redlock.nodes."
					+ " If that changes the database or server, stop all instances first, or a lock can have two holders");
		}
		return new JedisFactorySource(factory, false, unwrapper);
	}

	/**
	 * Use a factory for one connection, and destroy it afterward.
	 * @param factory a factory that is started, unless it only supplies the settings of
	 * Sentinel or a Redis Cluster
	 */
	public static ConnectionSource dedicated(JedisConnectionFactory factory) {
		return new JedisFactorySource(factory, true, JedisFactorySource::unwrap);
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

	@Override
	public DriverConnection open(String node, Purpose purpose, Duration readTimeout) {
		if (!isDedicated()) {
			if (factory().getClass() == JedisConnectionFactory.class) {
				return JedisFactories.customizesClient(factory()) ? customizedSockets().open(node, readTimeout)
						: openUnpooled(node, purpose, readTimeout);
			}
			Optional<RedisClientSockets> current = JedisFactories.usesRedisClient(factory())
					? RedisClientSockets.of(factory()) : Optional.empty();
			if (current.isPresent()) {
				return current.get().openUntilPoolCloses(node, readTimeout);
			}
		}
		return super.open(node, purpose, readTimeout);
	}

	/**
	 * Open a new socket with the settings of the application's factory. A socket from its
	 * pool can still lead to a former master. A subclass may open connections in its own
	 * way, so its settings are not copied.
	 */
	private DriverConnection openUnpooled(String node, Purpose purpose, Duration readTimeout) {
		ConnectionSource copy = dedicated(
				JedisFactories.dedicatedCopy(factory(), Objects.requireNonNull(factory().getStandaloneConfiguration()),
						null, factory().getClientConfiguration().getConnectTimeout()));
		try {
			return copy.open(node, purpose, readTimeout);
		}
		catch (RuntimeException ex) {
			copy.release();
			throw ex;
		}
	}

	/**
	 * Return the sockets of a customized client. A stopped factory has no client, so the
	 * last one serves the locks that are used during the shutdown. Before the first
	 * start, a copy of the factory provides the client.
	 */
	private synchronized RedisClientSockets customizedSockets() {
		if (this.sockets == null || factory().isRunning()) {
			this.sockets = RedisClientSockets
				.of(factory().isRunning() ? factory() : JedisFactories.startedCopy(factory()))
				.orElseThrow();
		}
		return this.sockets;
	}

	/** Unwrap a connection of any source, if it uses Jedis. */
	public static Optional<DriverConnection> unwrap(FactorySource<?> source, RedisConnection connection, String node,
			Purpose purpose, Duration readTimeout) {
		// Detect Jedis by the class of the native connection, which also works if the
		// Spring Data Redis connection is wrapped in a decorator.
		Object nativeConnection = connection.getNativeConnection();
		if (!nativeConnection.getClass().getName().startsWith("redis.clients.")) {
			return Optional.empty();
		}
		if (!JedisDriverConnection.supports(nativeConnection)) {
			if (purpose == Purpose.SUBSCRIPTION) {
				// Such a client, as for Sentinel, can subscribe only with Jedis's own
				// subscriber, which can spoil a socket of the application's pool.
				connection.close();
				throw new ConnectionFailure("the application's Jedis client does not reveal its sockets", null);
			}
			return Optional.empty();
		}
		JedisDriverConnection jedis = new JedisDriverConnection(node, nativeConnection, connection::close,
				source::release);
		if (source.isDedicated() && purpose == Purpose.SCRIPTS) {
			jedis.setReadTimeout(readTimeout);
		}
		else if (purpose == Purpose.SCRIPTS) {
			jedis.setMinReadTimeout(readTimeout);
		}
		return Optional.of(jedis);
	}

	@Override
	public ConnectionSource forServer(RedisStandaloneConfiguration server, @Nullable ServerName name, Purpose purpose,
			Duration connectTimeout) {
		return dedicated(JedisFactories.dedicatedCopy(factory(), server, name, connectTimeout));
	}

}
