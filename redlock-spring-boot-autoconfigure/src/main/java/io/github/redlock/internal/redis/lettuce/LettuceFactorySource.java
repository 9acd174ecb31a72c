/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.lettuce;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.FactorySource;
import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.driver.ServerName;
import io.github.redlock.internal.redis.driver.Servers;
import io.github.redlock.internal.redis.driver.SpringDataServers;
import io.github.redlock.internal.redis.driver.Topology;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Opens connections with the client of a Lettuce factory. A {@code WAIT} command would
 * block the application's commands on the factory's shared connection, and a pooled one
 * can stay on a former master or, in Spring Data Redis 4.2.1, keep a subscription that
 * was closed during an outage. Such a client connects to the configured address, whatever
 * the factory's {@code ReadFrom} says.
 */
public final class LettuceFactorySource extends FactorySource<LettuceConnectionFactory> {

	private LettuceFactorySource(LettuceConnectionFactory factory, boolean dedicated, boolean replaceable) {
		super(factory, dedicated, replaceable);
	}

	/** Use a started factory that belongs to the application. */
	public static FactorySource<?> shared(LettuceConnectionFactory factory, boolean replaceable) {
		return new LettuceFactorySource(factory, false, replaceable);
	}

	/**
	 * Use a factory for one connection, and destroy it afterward.
	 * @param factory a factory that is started, unless it only supplies the settings of
	 * Sentinel or a Redis Cluster
	 */
	public static ConnectionSource dedicated(LettuceConnectionFactory factory) {
		return new LettuceFactorySource(factory, true, false);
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
		return new Address(lacksAddress() ? "" : factory().getHostName(), factory().getPort());
	}

	@Override
	protected int database() {
		return factory().getDatabase();
	}

	@Override
	public Optional<String> obstacle() {
		if (Topology.of(this) != Topology.DIRECT) {
			return Optional.empty();
		}
		if (overrides(LettuceConnectionFactory.class, "getConnection")) {
			return Optional.of("it overrides getConnection()");
		}
		return lacksAddress() ? Optional.of("it chooses among a static list of a master and its replicas")
				: Optional.empty();
	}

	/**
	 * Return whether the factory has a static master/replica configuration, which no
	 * getter of Spring Data Redis 4.2.1 reveals: its host is reported as localhost.
	 * Lettuce rejects a client without an address before it rejects a missing codec, so
	 * this call never connects.
	 */
	private boolean lacksAddress() {
		try {
			if (factory().isRunning()) {
				client().connect((RedisCodec<?, ?>) null).close();
			}
			return false;
		}
		catch (IllegalArgumentException _) {
			return false;
		}
		catch (IllegalStateException _) {
			return true;
		}
	}

	private RedisClient client() {
		return (RedisClient) factory().getRequiredNativeClient();
	}

	@Override
	public DriverConnection open(String node, Purpose purpose, Duration readTimeout) {
		Supplier<StatefulRedisConnection<byte[], byte[]>> opener = () -> (purpose == Purpose.SUBSCRIPTION)
				? client().connectPubSub(ByteArrayCodec.INSTANCE) : client().connect(ByteArrayCodec.INSTANCE);
		StatefulRedisConnection<byte[], byte[]> socket = isDedicated() ? opener.get()
				: StaggeredAttempts.connect(node, opener, this::close, readTimeout);
		// In a dedicated factory, the SilenceTimeout ends a query much earlier.
		Duration queryTimeout = isDedicated() ? socket.getTimeout() : readTimeout;
		return new LettuceDriverConnection(socket, readTimeout, queryTimeout, () -> close(socket), this::release);
	}

	/**
	 * Lettuce warns about a second close, and a factory closes its sockets when it stops.
	 * A dedicated factory stops next, so its socket must be gone by then.
	 */
	private void close(StatefulRedisConnection<?, ?> socket) {
		if (!(socket instanceof RedisChannelHandler<?, ?> handler && handler.isClosed())) {
			CompletableFuture<Void> closed = socket.closeAsync();
			if (isDedicated()) {
				closed.join();
			}
		}
	}

	@Override
	public ConnectionSource forServer(Servers.Standalone server, @Nullable ServerName name, Purpose purpose,
			Duration connectTimeout) {
		return dedicated(LettuceFactories.dedicatedCopy(factory(), SpringDataServers.toServerSettings(server), name,
				purpose, connectTimeout));
	}

}
