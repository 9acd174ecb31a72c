/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.lettuce;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.output.ArrayOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.DataAccessResourceFailureException;

/**
 * A connection that uses the asynchronous Lettuce API directly. A Spring Data Redis
 * pipeline is unsuitable, because version 4.2.0 discards all replies if any reply is an
 * error. This class is loaded only if Lettuce is in use.
 */
final class LettuceDriverConnection extends DriverConnection {

	/**
	 * The number of shorter waits into which the read timeout is divided. A long process
	 * pause, such as a garbage collection, then uses up only one of these waits instead
	 * of the entire timeout.
	 */
	private static final int TIMEOUT_PARTS = 8;

	private final StatefulRedisConnection<byte[], byte[]> socket;

	private final RedisAsyncCommands<byte[], byte[]> commands;

	private final Duration timeout;

	private final Duration queryTimeout;

	/** The batches whose replies have not been read, oldest first. */
	private final Queue<List<CompletableFuture<?>>> unread = new ConcurrentLinkedQueue<>();

	/**
	 * Ends this connection when its socket closes. The client of an application can
	 * reconnect by itself, and would then repeat the commands on a new socket.
	 */
	private final RedisConnectionStateListener listener = new RedisConnectionStateListener() {

		@Override
		public void onRedisDisconnected(RedisChannelHandler<?, ?> connection) {
			LettuceDriverConnection.this.disconnected = true;
			failUnread();
		}

	};

	private volatile boolean disconnected;

	/**
	 * Create a connection.
	 * @param socket a connection for Pub/Sub, if this one will {@link #listen}
	 * @param timeout the limit for the replies to scripts
	 * @param queryTimeout the limit for other replies
	 */
	LettuceDriverConnection(StatefulRedisConnection<byte[], byte[]> socket, Duration timeout, Duration queryTimeout,
			Runnable disconnect, Runnable onClose) {
		super(disconnect, onClose);
		this.socket = socket;
		this.commands = socket.async();
		this.timeout = timeout;
		this.queryTimeout = queryTimeout;
		// The application's timeout can be shorter than a WAIT command may take. This
		// class applies its own timeouts.
		socket.setTimeout(Duration.ofDays(1));
		socket.addListener(this.listener);
	}

	private void failUnread() {
		RuntimeException error = closed();
		this.unread.forEach((batch) -> batch.forEach((command) -> command.completeExceptionally(error)));
	}

	private static RuntimeException closed() {
		return new DataAccessResourceFailureException("The connection was closed");
	}

	/**
	 * Register commands that have just been sent, unless a later socket may have them.
	 */
	private void expect(List<CompletableFuture<?>> sent) {
		this.unread.add(sent);
		if (this.disconnected) {
			failUnread();
			throw closed();
		}
	}

	@Override
	public boolean isStale() {
		return this.disconnected || super.isStale();
	}

	@Override
	public Object info() {
		Object reply = Objects.requireNonNull(ask(this.commands.info()));
		return (reply instanceof Throwable) ? reply : List.of(reply);
	}

	@Override
	public @Nullable Object query(String command, String... arguments) {
		Object reply = ask(
				this.commands.dispatch(CommandType.valueOf(command), new ArrayOutput<>(ByteArrayCodec.INSTANCE),
						new CommandArgs<>(ByteArrayCodec.INSTANCE).addValues(LockKeys.bytes(List.of(arguments)))));
		if (reply instanceof RuntimeException error) {
			throw error;
		}
		return reply;
	}

	private @Nullable Object ask(CompletionStage<?> command) {
		CompletableFuture<?> sent = command.toCompletableFuture();
		expect(List.of(sent));
		await(sent, this.queryTimeout);
		this.unread.remove();
		return replyOf(sent, this.queryTimeout);
	}

	@Override
	public void listen(String channel, Listener subscriber) {
		pubSub().addListener(new RedisPubSubAdapter<>() {

			@Override
			public void subscribed(byte[] name, long count) {
				subscriber.onSubscribed();
			}

			@Override
			public void message(byte[] name, byte[] body) {
				subscriber.onMessage(body);
			}

		});
		resubscribe(channel);
	}

	@Override
	public void resubscribe(String channel) {
		if (ask(pubSub().async().subscribe(LockKeys.bytes(channel))) instanceof RuntimeException error) {
			throw error;
		}
	}

	private StatefulRedisPubSubConnection<byte[], byte[]> pubSub() {
		return (StatefulRedisPubSubConnection<byte[], byte[]>) this.socket;
	}

	@Override
	public Supplier<List<?>> send(List<Invocation> batch, @Nullable Wait wait) {
		List<CompletableFuture<?>> sent = new ArrayList<>();
		batch.forEach((invocation) -> sent.add(send(invocation).toCompletableFuture()));
		if (wait != null) {
			sent.add(this.commands.waitForReplication(wait.replicas(), wait.timeoutMillis()).toCompletableFuture());
		}
		expect(sent);
		return () -> {
			CompletableFuture<?> scripts = CompletableFuture
				.allOf(sent.subList(0, batch.size()).toArray(CompletableFuture<?>[]::new));
			await(scripts, this.timeout);
			if (wait != null && scripts.isDone()) {
				await(sent.get(batch.size()), this.timeout.plusMillis(wait.timeoutMillis()));
			}
			this.unread.remove();
			return sent.stream().map((command) -> replyOf(command, this.timeout)).toList();
		};
	}

	private CompletionStage<Object> send(Invocation invocation) {
		byte[][] keys = LockKeys.bytes(invocation.keys());
		byte[][] arguments = LockKeys.bytes(invocation.arguments());
		ScriptOutputType type = invocation.script.returnsInteger() ? ScriptOutputType.INTEGER : ScriptOutputType.MULTI;
		return invocation.withSource ? this.commands.eval(invocation.script.text(), type, keys, arguments)
				: this.commands.evalsha(invocation.script.sha(), type, keys, arguments);
	}

	private static void await(Future<?> all, Duration timeout) {
		for (int part = 0; part < TIMEOUT_PARTS && !all.isDone(); part++) {
			try {
				all.get(timeout.toNanos() / TIMEOUT_PARTS, TimeUnit.NANOSECONDS);
			}
			catch (ExecutionException | TimeoutException _) {
				// Ignore the exception here, because 'replyOf()' reports the outcome of
				// each call.
			}
			catch (InterruptedException _) {
				Thread.currentThread().interrupt();
				return;
			}
		}
	}

	private static @Nullable Object replyOf(CompletableFuture<?> sent, Duration timeout) {
		// Canceling prevents Lettuce from sending the command after a reconnect.
		if (sent.cancel(false)) {
			return toFailure(new TimeoutException("No response within " + timeout.toMillis() + "ms"));
		}
		return sent.<@Nullable Object>handle((reply, error) -> (error != null) ? toFailure(error) : reply).join();
	}

	/**
	 * Lettuce has no type for a closed connection, but one for the errors of a server.
	 */
	private static RuntimeException toFailure(Throwable error) {
		return (error instanceof RedisCommandExecutionException reply) ? reply
				: new DataAccessResourceFailureException(String.valueOf(error.getMessage()), error);
	}

	@Override
	public void close() {
		failUnread();
		this.socket.removeListener(this.listener);
		super.close();
	}

}
