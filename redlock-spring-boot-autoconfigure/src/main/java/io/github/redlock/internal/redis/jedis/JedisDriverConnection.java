/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.jedis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.concurrent.DaemonThreads;
import io.github.redlock.internal.core.concurrent.SystemTimeSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.QueryCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.args.Rawable;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

import org.springframework.data.redis.RedisConnectionFailureException;
import org.springframework.data.redis.connection.DefaultMessage;

/**
 * Pipelines scripts directly on a Jedis socket. One thread can write to the socket while
 * another thread reads from it. This class is loaded only if Jedis is in use.
 * <p>
 * With {@link RedisClient}, the socket is borrowed from a pool for as long as replies are
 * outstanding. A pooled socket on which a reply can still arrive is marked as broken
 * before it is returned, so that the pool discards it. The application's next command
 * would otherwise read that reply as its own. A subscription can always receive another
 * message, so its socket is never reused.
 * <p>
 * This class does not use Jedis's own subscriber, which returns its socket to the pool
 * even after an error. With an {@code AuthXManager}, that subscriber also keeps sending
 * {@code AUTH} on the socket after the subscription has ended, and reads no reply.
 */
final class JedisDriverConnection extends DriverConnection {

	/**
	 * A read timeout that is reported later than this shows a pause of this process. The
	 * JDK then does not look for the reply again, so the timeout proves nothing.
	 */
	private static final long MAX_LATENESS_NANOS = Duration.ofMillis(20).toNanos();

	private static final Logger logger = BackgroundLogger.of(JedisDriverConnection.class);

	private final String node;

	private final Object nativeConnection;

	@GuardedBy("this")
	private @Nullable Loan loan;

	@GuardedBy("this")
	private int unreadBatches;

	@GuardedBy("this")
	private int minReadTimeout;

	/**
	 * Create a connection.
	 * @param nativeConnection a {@link Jedis} socket or a {@link RedisClient}
	 */
	JedisDriverConnection(String node, Object nativeConnection, Runnable disconnect, Runnable onClose) {
		super(disconnect, onClose);
		this.node = node;
		this.nativeConnection = nativeConnection;
	}

	/** Return whether a native connection is a Jedis client that reveals its sockets. */
	static boolean supports(Object nativeConnection) {
		// Compare the class name, because RedisClient was added in Jedis 7.2.
		return nativeConnection instanceof Jedis
				|| nativeConnection.getClass().getName().equals("redis.clients.jedis.RedisClient");
	}

	/** Replace the timeout of the connection handshake. */
	void setReadTimeout(Duration timeout) {
		if (this.nativeConnection instanceof Jedis jedis) {
			jedis.getConnection().setSoTimeout(Math.toIntExact(timeout.toMillis()));
		}
	}

	/**
	 * Raise the application's own read timeout while a socket is in use, so that it does
	 * not end a request before the library's timeouts do.
	 */
	synchronized void setMinReadTimeout(Duration timeout) {
		this.minReadTimeout = Math.toIntExact(timeout.toMillis());
	}

	@Override
	public Object info() {
		try {
			return List.of(QueryCall.text(query("INFO")));
		}
		catch (JedisDataException ex) {
			return ex;
		}
		catch (JedisException ex) {
			return new RedisConnectionFailureException(String.valueOf(ex.getMessage()), ex);
		}
	}

	@Override
	public @Nullable Object query(String command, String... arguments) {
		Connection socket = beginBatch();
		try {
			socket.sendCommand(Protocol.Command.valueOf(command), arguments);
			return socket.getOne();
		}
		finally {
			endBatch();
		}
	}

	@Override
	public void listen(String channel, Listener listener) {
		// This batch never ends, so close() discards the socket, which ends the thread.
		Connection socket = beginBatch();
		socket.setTimeoutInfinite();
		resubscribe(channel);
		DaemonThreads.create("redlock-notices-" + this.node, () -> receive(socket, listener)).start();
	}

	private static void receive(Connection socket, Listener listener) {
		try {
			while (true) {
				// A confirmation is [subscribe, channel, count], and a notification is
				// [message, channel, text].
				List<?> fields = (List<?>) socket.getUnflushedObject();
				switch (QueryCall.text(fields.get(0))) {
					case "subscribe" -> listener.onChannelSubscribed((byte[]) fields.get(1), (Long) fields.get(2));
					case "message" ->
						listener.onMessage(new DefaultMessage((byte[]) fields.get(1), (byte[]) fields.get(2)), null);
					default -> logger.debug("Ignoring a message of type '{}'", QueryCall.text(fields.get(0)));
				}
			}
		}
		catch (RuntimeException ex) {
			listener.onFailure(ex);
		}
	}

	@Override
	public synchronized void resubscribe(String channel) {
		Connection socket = requireIntact(Objects.requireNonNull(this.loan).socket);
		socket.sendCommand(Protocol.Command.SUBSCRIBE, LockKeys.bytes(channel));
		flush(socket);
	}

	@Override
	public boolean reconnectsSilently() {
		return !(this.nativeConnection instanceof Jedis);
	}

	@Override
	public boolean canSendAhead() {
		return !isStale();
	}

	@Override
	public Supplier<List<?>> send(List<Invocation> batch, @Nullable Wait wait) {
		Connection socket = requireIntact(beginBatch());
		for (Invocation invocation : batch) {
			CommandArguments command = invocation.withSource
					? new CommandArguments(Protocol.Command.EVAL).add(invocation.script.text())
					: new CommandArguments(Protocol.Command.EVALSHA).add(raw(invocation.script.sha()));
			List<String> keys = invocation.keys();
			command.add(keys.size());
			keys.forEach((key) -> command.add(raw(key)));
			invocation.arguments().forEach((argument) -> command.add(raw(argument)));
			socket.sendCommand(command);
		}
		if (wait != null) {
			socket.sendCommand(
					new CommandArguments(Protocol.Command.WAIT).add(wait.replicas()).add(wait.timeoutMillis()));
		}
		flush(socket);
		return () -> read(socket, batch.size(), wait);
	}

	private static Connection requireIntact(Connection socket) {
		if (socket.isBroken()) {
			// After a failure has closed a TLS socket, Jedis would silently open another
			// one, without authenticating or selecting the database.
			throw new ConnectionFailure("the connection failed during an earlier request", null);
		}
		return socket;
	}

	/** Read zero replies, because Jedis has no public method that only flushes. */
	private static void flush(Connection socket) {
		socket.getMany(0);
	}

	/** Avoid the copy that Jedis makes of every other kind of argument. */
	private static Rawable raw(String text) {
		return () -> LockKeys.bytes(text);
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
		long dueAt = SystemTimeSource.systemNanoTime() + TimeUnit.MILLISECONDS.toNanos(socket.getSoTimeout());
		try {
			return socket.getUnflushedObject();
		}
		catch (JedisDataException ex) {
			return ex;
		}
		catch (JedisException ex) {
			if (ConnectionFailure.isTimeout(ex) && SystemTimeSource.systemNanoTime() - dueAt > MAX_LATENESS_NANOS) {
				// Omit the cause, because calls are not repeated after a timeout.
				throw new ConnectionFailure(
						"no response in time (this process may have been paused, or its CPU may be saturated)", null);
			}
			throw ex;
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
			Loan borrowed = (this.nativeConnection instanceof Jedis jedis) ? new Loan(jedis.getConnection(), () -> {
			}) : Loan.from((RedisClient) this.nativeConnection);
			this.loan = borrowed.withMinReadTimeout(this.minReadTimeout);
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

		Loan withMinReadTimeout(int millis) {
			int original = this.socket.getSoTimeout();
			// A timeout of zero is infinite.
			if (original <= 0 || original >= millis) {
				return this;
			}
			this.socket.setSoTimeout(millis);
			return new Loan(this.socket, () -> {
				try {
					this.socket.setSoTimeout(original);
				}
				finally {
					this.giveBack.run();
				}
			});
		}

	}

}
