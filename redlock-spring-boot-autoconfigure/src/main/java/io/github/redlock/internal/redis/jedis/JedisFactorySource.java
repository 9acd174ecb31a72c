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
import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.FactorySource;
import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.driver.ServerName;
import io.github.redlock.internal.redis.driver.Servers;
import io.github.redlock.internal.redis.driver.SpringDataServers;
import io.github.redlock.internal.redis.driver.Topology;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import redis.clients.jedis.Jedis;

import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/**
 * Opens connections with a Jedis factory.
 */
public final class JedisFactorySource extends FactorySource<JedisConnectionFactory> {

	private static final Logger logger = BackgroundLogger.of(JedisFactorySource.class);

	@GuardedBy("this")
	private @Nullable RedisClientSockets sockets;

	private JedisFactorySource(JedisConnectionFactory factory, boolean dedicated, boolean replaceable) {
		super(factory, dedicated, replaceable);
	}

	/** Use a started factory that belongs to the application. */
	public static FactorySource<?> shared(JedisConnectionFactory factory, boolean replaceable) {
		if ((factory.isRedisSentinelAware() || factory.isRedisClusterAware())
				&& JedisFactories.customizesClient(factory)) {
			logger.warn("Locks ignore customizeClient() on a Jedis connection factory for Sentinel or Redis Cluster."
					+ " If it sets addresses, a database, credentials or TLS, configure the node with these settings in redlock.nodes."
					+ " If that changes the database or server, stop all instances first, or a lock can have two holders");
		}
		return new JedisFactorySource(factory, false, replaceable);
	}

	/**
	 * Use a started factory without a pool for one connection, and destroy it afterward.
	 */
	public static ConnectionSource dedicated(JedisConnectionFactory factory) {
		return new JedisFactorySource(factory, true, false);
	}

	@Override
	public Servers.@Nullable Sentinel sentinels() {
		return SpringDataServers.from(factory().getSentinelConfiguration());
	}

	@Override
	public Servers.@Nullable Cluster cluster() {
		return SpringDataServers.from(factory().getClusterConfiguration());
	}

	@Override
	public boolean usesTls() {
		return factory().isUseSsl();
	}

	@Override
	protected Address address() {
		return new Address(factory().getHostName(), factory().getPort());
	}

	@Override
	protected int database() {
		return factory().getDatabase();
	}

	@Override
	public Optional<String> obstacle() {
		return (opensOwnWay() && !factory().isUseUnifiedJedis() && Topology.of(this) == Topology.DIRECT)
				? Optional.of("it overrides how Jedis connects") : Optional.empty();
	}

	/** Return whether a copy of the factory's settings could connect differently. */
	private boolean opensOwnWay() {
		return overrides(JedisConnectionFactory.class,
				"get(Connection|Database|HostName|Password|Port)|isUseSsl|(fetch|create|postProcess).*");
	}

	@Override
	public DriverConnection open(String node, Purpose purpose, Duration readTimeout) {
		if (isDedicated()) {
			JedisDriverConnection connection = new JedisDriverConnection(node,
					(Jedis) factory().getConnection().getNativeConnection(), this::release);
			if (purpose == Purpose.SCRIPTS) {
				connection.setReadTimeout(readTimeout);
			}
			return connection;
		}
		if (opensOwnWay()) {
			return RedisClientSockets.of(factory()).openUntilPoolCloses(node, readTimeout);
		}
		return JedisFactories.customizesClient(factory()) ? customizedSockets().open(node, readTimeout)
				: openUnpooled(node, purpose, readTimeout);
	}

	/**
	 * Open a new socket with the settings of the application's factory. A socket from its
	 * pool can still lead to a former master.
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
				.of(factory().isRunning() ? factory() : JedisFactories.startedCopy(factory()));
		}
		return this.sockets;
	}

	@Override
	public ConnectionSource forServer(Servers.Standalone server, @Nullable ServerName name, Purpose purpose,
			Duration connectTimeout) {
		return dedicated(JedisFactories.dedicatedCopy(factory(), SpringDataServers.toServerSettings(server), name,
				connectTimeout));
	}

}
