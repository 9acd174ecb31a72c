/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.concurrent.BackgroundLogger;
import io.github.redlock.internal.redis.script.Invocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisDataException;

import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/**
 * Pipelines scripts directly on a Jedis socket. One thread can write to the socket while
 * another thread reads from it, as in a Jedis subscriber. This class is loaded only if
 * Jedis is in use.
 * <p>
 * With {@link RedisClient}, the socket is borrowed from a pool for as long as replies are
 * outstanding.
 */
public final class JedisDriverConnection extends DriverConnection {

	private static final Logger logger = BackgroundLogger.of(JedisDriverConnection.class);

	private final Supplier<Loan> lender;

	private final boolean pooled;

	@GuardedBy("this")
	private @Nullable Loan loan;

	@GuardedBy("this")
	private int unreadBatches;

	private JedisDriverConnection(RedisConnection connection, Runnable onClose, boolean pooled, Supplier<Loan> lender) {
		super(connection, onClose);
		this.lender = lender;
		this.pooled = pooled;
	}

	/**
	 * Wrap a connection, with pipelining if the Jedis client exposes its sockets.
	 * @param readTimeout replaces the timeout of the connection handshake, or
	 * {@code null} to keep the application's timeout
	 */
	static DriverConnection of(RedisConnection connection, @Nullable Duration readTimeout, Runnable onClose) {
		Object client = connection.getNativeConnection();
		if (client instanceof Jedis jedis) {
			if (readTimeout != null) {
				jedis.getConnection().setSoTimeout(Math.toIntExact(readTimeout.toMillis()));
			}
			Loan permanent = new Loan(jedis.getConnection(), () -> {
			});
			return new JedisDriverConnection(connection, onClose, false, () -> permanent);
		}
		// Compare the class name, because RedisClient was added in Jedis 7.2.
		if (client.getClass().getName().equals("redis.clients.jedis.RedisClient")) {
			return new JedisDriverConnection(connection, onClose, true, () -> Loan.from((RedisClient) client));
		}
		return new DriverConnection(connection, onClose);
	}

	/**
	 * Create a connection factory whose connections expose their sockets. A factory for
	 * Sentinel or a Redis Cluster is not started, because it only supplies the settings.
	 */
	public static RedisConnectionFactory createFactory(RedisConfiguration servers, JedisClientConfiguration client) {
		if (servers instanceof RedisStandaloneConfiguration server) {
			JedisConnectionFactory factory = new SingleSocketFactory(server, client);
			factory.afterPropertiesSet();
			return factory;
		}
		return (servers instanceof RedisSentinelConfiguration sentinels) ? new JedisConnectionFactory(sentinels, client)
				: new JedisConnectionFactory((RedisClusterConfiguration) servers, client);
	}

	/**
	 * Create a factory for one server that has the client settings of another factory.
	 */
	static RedisConnectionFactory dedicatedCopy(JedisConnectionFactory original, RedisStandaloneConfiguration server,
			@Nullable ServerName name, Duration connectTimeout) {
		JedisClientConfiguration client = original.getClientConfiguration();
		// Use a proxy, because the other settings differ between Spring Data Redis
		// versions.
		InvocationHandler overrides = (proxy, method, arguments) -> switch (method.getName()) {
			case "isUsePooling" -> false;
			case "getConnectTimeout", "getReadTimeout" -> connectTimeout;
			// Add no parameters if there are none, because they would replace Jedis's
			// default verification.
			case "getSslParameters" -> client.getSslParameters().map((ssl) -> (name != null) ? name.addTo(ssl) : ssl);
			default -> method.invoke(client, arguments);
		};
		return createFactory(server,
				(JedisClientConfiguration) Proxy.newProxyInstance(JedisClientConfiguration.class.getClassLoader(),
						new Class<?>[] { JedisClientConfiguration.class }, overrides));
	}

	@Override
	public boolean reconnectsSilently() {
		return this.pooled;
	}

	@Override
	public boolean canSendAhead() {
		return !isStale();
	}

	@Override
	public Supplier<List<?>> send(List<Invocation> batch, @Nullable Wait wait) {
		Connection socket = beginBatch();
		for (Invocation invocation : batch) {
			CommandArguments command = invocation.withSource
					? new CommandArguments(Protocol.Command.EVAL).add(invocation.script.text())
					: new CommandArguments(Protocol.Command.EVALSHA).add(invocation.script.sha());
			List<String> keys = invocation.keys();
			command.add(keys.size());
			keys.forEach(command::add);
			invocation.arguments().forEach(command::add);
			socket.sendCommand(command);
		}
		if (wait != null) {
			socket.sendCommand(
					new CommandArguments(Protocol.Command.WAIT).add(wait.replicas()).add(wait.timeoutMillis()));
		}
		// Read zero replies, because Jedis has no public method that only flushes.
		socket.getMany(0);
		return () -> read(socket, batch.size(), wait);
	}

	private List<?> read(Connection socket, int scripts, @Nullable Wait wait) {
		List<@Nullable Object> replies = new ArrayList<>(scripts + 1);
		while (replies.size() < scripts) {
			replies.add(read(socket));
		}
		if (wait != null) {
			replies.add(readAcknowledgment(socket, wait));
		}
		endBatch();
		return replies;
	}

	private static @Nullable Object read(Connection socket) {
		try {
			return socket.getUnflushedObject();
		}
		catch (JedisDataException ex) {
			return ex;
		}
	}

	/** Read the reply to {@code WAIT}, whose time limit adds to the read timeout. */
	private static @Nullable Object readAcknowledgment(Connection socket, Wait wait) {
		int timeout = socket.getSoTimeout();
		// A timeout of zero is infinite. After an exception, the socket is not used
		// again.
		socket.setSoTimeout((timeout > 0) ? (int) Math.min(timeout + wait.timeoutMillis(), Integer.MAX_VALUE) : 0);
		Object reply = read(socket);
		socket.setSoTimeout(timeout);
		if (reply instanceof Long replicas && replicas < wait.replicas()) {
			// The socket may lead to a former master, so a pool must not provide it
			// again.
			socket.setBroken();
		}
		return reply;
	}

	private synchronized Connection beginBatch() {
		if (this.loan == null) {
			this.loan = this.lender.get();
		}
		this.unreadBatches++;
		return this.loan.socket;
	}

	private synchronized void endBatch() {
		if (--this.unreadBatches == 0) {
			endLoan();
		}
	}

	private synchronized void endLoan() {
		Loan ended = Objects.requireNonNull(this.loan);
		this.loan = null;
		try {
			ended.giveBack.run();
		}
		catch (RuntimeException ex) {
			// A pool replaces a broken socket immediately, which fails during an outage.
			logger.debug("Failed to return a Jedis connection to its pool", ex);
		}
	}

	@Override
	public synchronized void close() {
		if (this.loan != null) {
			// Replies are outstanding, so no pool may reuse the socket.
			this.loan.socket.setBroken();
			endLoan();
		}
		super.close();
	}

	/** A socket, and the action that returns the socket to its pool. */
	private record Loan(Connection socket, Runnable giveBack) {

		static Loan from(RedisClient client) {
			Connection socket = client.getPool().getResource();
			return new Loan(socket, socket::close);
		}

	}

	/** A factory that creates one {@link Jedis} instance for each connection. */
	private static final class SingleSocketFactory extends JedisConnectionFactory {

		SingleSocketFactory(RedisStandaloneConfiguration server, JedisClientConfiguration client) {
			super(server, client);
		}

		/** Override the getter, because Spring Data Redis 3.5 has no such setter. */
		@Override
		public boolean isUseUnifiedJedis() {
			return false;
		}

	}

}
