/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.internal.concurrent.BackgroundLogger;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration.WithAuthentication;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnection;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Opens connections to one node. With Jedis and Lettuce, every connection leads to a
 * single server. The factory of a Sentinel or cluster node only supplies the settings,
 * because the drivers' clients for these topologies bring their own pools and threads.
 *
 * @param node the node name
 * @param factories supplies a factory for each connection
 * @param dedicated whether a new factory is created for each connection and destroyed
 * when that connection is closed. This lets each new connection use the current address
 * and credentials
 * @param connectTimeout the timeout for opening a socket, and for the handshake
 * @param readTimeout how long to wait for a reply before closing the connection
 */
public record NodeConnector(String node, Supplier<? extends RedisConnectionFactory> factories, boolean dedicated,
		Duration connectTimeout, Duration readTimeout) {

	private static final Logger logger = BackgroundLogger.of(NodeConnector.class);

	static @Nullable RedisSentinelConfiguration sentinelsOf(RedisConnectionFactory factory) {
		return (factory instanceof LettuceConnectionFactory lettuce) ? lettuce.getSentinelConfiguration()
				: (factory instanceof JedisConnectionFactory jedis) ? jedis.getSentinelConfiguration() : null;
	}

	static @Nullable RedisClusterConfiguration clusterOf(RedisConnectionFactory factory) {
		return (factory instanceof LettuceConnectionFactory lettuce) ? lettuce.getClusterConfiguration()
				: (factory instanceof JedisConnectionFactory jedis) ? jedis.getClusterConfiguration() : null;
	}

	/** Apply a function to a factory that has the node's current settings. */
	<T> T withSettings(Function<RedisConnectionFactory, T> action) {
		RedisConnectionFactory factory = this.factories.get();
		try {
			return action.apply(factory);
		}
		finally {
			destroy(factory, this.dedicated);
		}
	}

	public DriverConnection openForScripts() {
		return open(this.factories.get(), this.dedicated, Purpose.SCRIPTS);
	}

	public DriverConnection openForSubscription() {
		return open(this.factories.get(), this.dedicated, Purpose.SUBSCRIPTION);
	}

	/**
	 * Open a connection to one server of a Sentinel or cluster node. The connection does
	 * not follow redirects or failovers.
	 * @param settings supplies the driver, the credentials and the TLS settings
	 * @param names the host names that may stand for an IP address, see
	 * {@link ServerName}
	 */
	DriverConnection openServer(RedisConnectionFactory settings, Address address, Stream<String> names,
			Purpose purpose) {
		RedisStandaloneConfiguration server = new RedisStandaloneConfiguration(address.host(), address.port());
		RedisSentinelConfiguration sentinels = sentinelsOf(settings);
		if (sentinels != null && purpose == Purpose.DISCOVERY) {
			server.setUsername(sentinels.getSentinelUsername());
			server.setPassword(sentinels.getSentinelPassword());
		}
		else {
			WithAuthentication configured = (sentinels != null) ? sentinels
					: Objects.requireNonNull(clusterOf(settings));
			server.setUsername(configured.getUsername());
			server.setPassword(configured.getPassword());
			server.setDatabase((sentinels != null) ? sentinels.getDatabase() : 0);
		}
		ServerName name = ServerName.of(address, names).orElse(null);
		RedisConnectionFactory factory = (settings instanceof LettuceConnectionFactory lettuce)
				? LettuceDriverConnection.dedicatedCopy(lettuce, server, name, purpose, this.connectTimeout)
				: JedisDriverConnection.dedicatedCopy((JedisConnectionFactory) settings, server, name,
						this.connectTimeout);
		return open(factory, true, purpose);
	}

	private DriverConnection open(RedisConnectionFactory factory, boolean owned, Purpose purpose) {
		Runnable onClose = () -> destroy(factory, owned);
		try {
			RedisConnection connection = factory.getConnection();
			if (connection instanceof LettuceConnection lettuce && purpose != Purpose.SUBSCRIPTION) {
				return new LettuceDriverConnection(factory, owned, lettuce, this.readTimeout, onClose);
			}
			// Detect Jedis by the class of the native connection, which also works if
			// the Spring Data Redis connection is wrapped in a decorator.
			if (purpose == Purpose.DISCOVERY || connection instanceof LettuceConnection
					|| !connection.getNativeConnection().getClass().getName().startsWith("redis.clients.")) {
				return new DriverConnection(connection, onClose);
			}
			return (purpose == Purpose.SCRIPTS)
					? JedisDriverConnection.of(connection, owned ? this.readTimeout : null, onClose)
					: new JedisSubscription(this.node, connection, onClose);
		}
		catch (RuntimeException ex) {
			onClose.run();
			boolean tls = (factory instanceof LettuceConnectionFactory lettuce) ? lettuce.isUseSsl()
					: (factory instanceof JedisConnectionFactory jedis && jedis.isUseSsl());
			throw ConnectionFailure.onOpening(ex, tls);
		}
	}

	/**
	 * Apply a function to one address after another, and return its first result.
	 * @throws RuntimeException the failure of the first address, if all have failed
	 */
	static <T> T tryEach(Stream<Address> addresses, Function<Address, T> action) {
		RuntimeException first = null;
		for (Address address : addresses.distinct().toList()) {
			try {
				return action.apply(address);
			}
			catch (RuntimeException ex) {
				logger.debug("Failed to query {}", address, ex);
				first = Objects.requireNonNullElse(first, ex);
			}
		}
		throw Objects.requireNonNull(first, "No address is configured");
	}

	private void destroy(RedisConnectionFactory factory, boolean owned) {
		if (owned && factory instanceof DisposableBean disposable) {
			try {
				disposable.destroy();
			}
			catch (Exception ex) {
				logger.debug("Failed to destroy the connection factory of node {}", this.node, ex);
			}
		}
	}

}
