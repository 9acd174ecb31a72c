/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.jedis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.concurrent.DaemonThreads;
import io.github.redlock.internal.core.concurrent.SystemTimeSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.internal.redis.driver.WriteTimeout;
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
import redis.clients.jedis.args.Rawable;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

import org.springframework.dao.DataAccessResourceFailureException;

/**
 * Pipelines scripts directly on a Jedis socket. One thread can write to the socket while
 * another thread reads from it. This class is loaded only if Jedis is in use.
 * <p>
 * This class does not use Jedis's own subscriber. With an {@code AuthXManager}, that
 * subscriber in Jedis 8.0.2 keeps sending {@code AUTH} after the subscription has ended,
 * and reopens the closed socket for it.
 * <p>
 * That subscriber also returns its socket to the application's pool, where the extra
 * replies would make the application's reads return the values of other keys. This class
 * therefore sends {@code SUBSCRIBE} and reads the messages itself, and the socket is
 * discarded afterward.
 */
final class JedisDriverConnection extends DriverConnection {

	/**
	 * A read timeout that is reported later than this shows a pause of this process. The
	 * JDK then does not look for the reply again, so the timeout proves nothing.
	 */
	private static final long MAX_LATENESS_NANOS = Duration.ofMillis(20).toNanos();

	private static final Logger logger = BackgroundLogger.of(JedisDriverConnection.class);

	private final String node;

	private final Connection socket;

	private volatile @Nullable WriteTimeout writeTimeout;

	/**
	 * Create a connection.
	 * @param jedis an open socket that belongs to no pool
	 */
	JedisDriverConnection(String node, Jedis jedis, Runnable onClose) {
		super(jedis::close, onClose);
		this.node = node;
		this.socket = jedis.getConnection();
	}

	/** Replace the timeout of the connection handshake, and apply it to writes too. */
	void setReadTimeout(Duration timeout) {
		this.socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
		this.writeTimeout = new WriteTimeout(timeout);
	}

	@Override
	public @Nullable WriteTimeout writeTimeout() {
		return this.writeTimeout;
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
			return new DataAccessResourceFailureException(String.valueOf(ex.getMessage()), ex);
		}
	}

	@Override
	public @Nullable Object query(String command, String... arguments) {
		this.socket.sendCommand(Protocol.Command.valueOf(command), arguments);
		return this.socket.getOne();
	}

	@Override
	public void listen(String channel, Listener listener) {
		// Closing the socket ends the thread.
		this.socket.setTimeoutInfinite();
		resubscribe(channel);
		DaemonThreads.create("redlock-notices-" + this.node, () -> receive(this.socket, listener)).start();
	}

	private static void receive(Connection socket, Listener listener) {
		try {
			while (true) {
				// A confirmation is [subscribe, channel, count], and a notification is
				// [message, channel, text].
				List<?> fields = (List<?>) socket.getUnflushedObject();
				switch (QueryCall.text(fields.get(0))) {
					case "subscribe" -> listener.onSubscribed();
					case "message" -> listener.onMessage((byte[]) fields.get(2));
					default -> logger.debug("Ignoring a message of type '{}'", QueryCall.text(fields.get(0)));
				}
			}
		}
		catch (RuntimeException ex) {
			listener.onFailure(ex);
		}
	}

	@Override
	public void resubscribe(String channel) {
		Connection socket = requireIntact(this.socket);
		socket.sendCommand(Protocol.Command.SUBSCRIBE, LockKeys.bytes(channel));
		flush(socket);
	}

	@Override
	public Supplier<List<?>> send(List<Invocation> batch, @Nullable Wait wait) {
		Connection socket = requireIntact(this.socket);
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

	/**
	 * Avoid the copy that Jedis makes of every other kind of argument. Jedis asks for the
	 * bytes when it has written the preceding argument, which shows the progress.
	 */
	private Rawable raw(String text) {
		WriteTimeout timeout = this.writeTimeout;
		return () -> {
			if (timeout != null) {
				timeout.recordProgress();
			}
			return LockKeys.bytes(text);
		};
	}

	private static List<?> read(Connection socket, int scripts, @Nullable Wait wait) {
		List<@Nullable Object> replies = new ArrayList<>(scripts + 1);
		while (replies.size() < scripts) {
			replies.add(read(socket));
		}
		if (wait != null) {
			replies.add(readAcknowledgment(socket, wait));
		}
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
		return reply;
	}

	/** Mark the socket first, so that a concurrent request cannot open it again. */
	@Override
	public void close() {
		this.socket.setBroken();
		super.close();
	}

}
