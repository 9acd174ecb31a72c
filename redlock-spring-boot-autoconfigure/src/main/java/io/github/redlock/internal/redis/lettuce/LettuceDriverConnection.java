/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.lettuce;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.github.redlock.internal.redis.driver.SpringDataConnection;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.lettuce.core.AbstractRedisAsyncCommands;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.output.ArrayOutput;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.RedisConnectionFailureException;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnection;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * A connection that uses the asynchronous Lettuce API directly. A Spring Data Redis
 * pipeline is unsuitable, because it discards all replies if any reply is an error. This
 * class is loaded only if Lettuce is in use.
 */
final class LettuceDriverConnection extends SpringDataConnection {

	/**
	 * The number of shorter waits into which the read timeout is divided. A long process
	 * pause, such as a garbage collection, then uses up only one of these waits instead
	 * of the entire timeout.
	 */
	private static final int TIMEOUT_PARTS = 8;

	private final LettuceConnection connection;

	private final RedisClusterAsyncCommands<byte[], byte[]> commands;

	/** The connection that this object has opened itself, if any. */
	private final @Nullable StatefulRedisConnection<byte[], byte[]> own;

	/** Whether the application has configured master/replica routing. */
	private final boolean routed;

	private final Duration timeout;

	/** The batches whose replies have not been read, oldest first. */
	private final Queue<List<CompletableFuture<?>>> unread = new ConcurrentLinkedQueue<>();

	/**
	 * Ends this connection when its socket closes. Lettuce could otherwise repeat a
	 * {@code WAIT} command on a new socket, where it does not cover the earlier writes.
	 */
	private final RedisConnectionStateListener listener = new RedisConnectionStateListener() {

		@Override
		public void onRedisDisconnected(RedisChannelHandler<?, ?> connection) {
			LettuceDriverConnection.this.disconnected = true;
			failUnread();
		}

	};

	private volatile boolean disconnected;

	LettuceDriverConnection(RedisConnectionFactory factory, boolean dedicated, LettuceConnection connection,
			Duration timeout, Runnable onClose) {
		super(connection, closeAction(factory, connection), onClose);
		this.connection = connection;
		this.timeout = timeout;
		this.own = dedicated ? null : connectWithClientOf(factory);
		this.routed = !dedicated && this.own == null;
		this.commands = (this.own != null) ? this.own.async() : unsharedCommands(connection);
		socket().ifPresent((socket) -> socket.addListener(this.listener));
	}

	/**
	 * Return an action that closes a connection, unless its factory has stopped in the
	 * meantime. That has closed all connections, and Lettuce warns about a second close.
	 * A restarted factory has a new client.
	 */
	static Runnable closeAction(RedisConnectionFactory factory, LettuceConnection connection) {
		Object client = runningClient(factory);
		return () -> {
			if (client == null || client.equals(runningClient(factory))) {
				connection.close();
			}
		};
	}

	private static @Nullable Object runningClient(RedisConnectionFactory factory) {
		return (factory instanceof LettuceConnectionFactory lettuce && lettuce.isRunning()) ? lettuce.getNativeClient()
				: null;
	}

	/**
	 * Open a connection that is neither shared nor pooled, if the factory is known to
	 * connect to a single server. A {@code WAIT} command would block the application's
	 * commands on a shared connection, and a pooled one can stay on a former master.
	 */
	private static @Nullable StatefulRedisConnection<byte[], byte[]> connectWithClientOf(
			RedisConnectionFactory factory) {
		if (factory instanceof LettuceConnectionFactory lettuce
				&& lettuce.getClientConfiguration().getReadFrom().isEmpty()
				&& lettuce.getNativeClient() instanceof RedisClient nativeClient) {
			try {
				StatefulRedisConnection<byte[], byte[]> own = nativeClient.connect(ByteArrayCodec.INSTANCE);
				// The application's timeout can be shorter than a WAIT command may take.
				// This class applies its own timeouts.
				own.setTimeout(Duration.ofDays(1));
				return own;
			}
			catch (IllegalStateException ex) {
				// The client of a static master/replica configuration has no address.
			}
		}
		return null;
	}

	/** Spring Data Redis provides an unshared connection only in pipelining mode. */
	private static RedisClusterAsyncCommands<byte[], byte[]> unsharedCommands(LettuceConnection connection) {
		connection.openPipeline();
		RedisClusterAsyncCommands<byte[], byte[]> commands = connection.getNativeConnection();
		connection.closePipeline();
		return commands;
	}

	/** Return the connection to a single server, unless a proxy or a cluster hides it. */
	private Optional<StatefulConnection<?, ?>> socket() {
		return (this.commands instanceof AbstractRedisAsyncCommands<?, ?> known && !isCluster())
				? Optional.of(known.getConnection()) : Optional.empty();
	}

	private void failUnread() {
		RuntimeException error = new RedisConnectionFailureException("The connection was closed");
		this.unread.forEach((batch) -> batch.forEach((command) -> command.completeExceptionally(error)));
	}

	@Override
	public boolean routesCommands() {
		return this.routed || super.routesCommands();
	}

	@Override
	public boolean repeatsCommands() {
		return routesCommands();
	}

	@Override
	public boolean reconnectsSilently() {
		return socket().map((socket) -> socket.getOptions().isAutoReconnect()).orElse(true);
	}

	@Override
	public boolean hidesReconnects() {
		return this.routed || socket().isEmpty();
	}

	@Override
	public boolean isStale() {
		return this.disconnected || super.isStale();
	}

	@Override
	public Object info() {
		if (this.own == null) {
			return super.info();
		}
		CompletableFuture<List<String>> info = this.own.async().info().thenApply(List::of).toCompletableFuture();
		await(info, this.timeout);
		return Objects.requireNonNull(replyOf(info));
	}

	@Override
	public @Nullable Object query(String command, String... arguments) {
		return this.connection.execute(command, new ArrayOutput<>(ByteArrayCodec.INSTANCE),
				LockKeys.bytes(List.of(arguments)));
	}

	@Override
	public boolean canSendAhead() {
		return !isStale();
	}

	@Override
	public Supplier<List<?>> send(List<Invocation> batch, @Nullable Wait wait) {
		List<CompletableFuture<?>> sent = new ArrayList<>();
		batch.forEach((invocation) -> sent.add(send(invocation).toCompletableFuture()));
		if (wait != null) {
			sent.add(isCluster()
					? CompletableFuture.failedFuture(new UnsupportedOperationException("The shard is unknown"))
					: this.commands.waitForReplication(wait.replicas(), wait.timeoutMillis()).toCompletableFuture());
		}
		this.unread.add(sent);
		if (this.disconnected) {
			failUnread();
		}
		return () -> {
			CompletableFuture<?> scripts = CompletableFuture
				.allOf(sent.subList(0, batch.size()).toArray(CompletableFuture<?>[]::new));
			await(scripts, this.timeout);
			if (wait != null && scripts.isDone()) {
				await(sent.get(batch.size()), this.timeout.plusMillis(wait.timeoutMillis()));
			}
			this.unread.remove();
			return sent.stream().map(this::replyOf).toList();
		};
	}

	private CompletionStage<Object> send(Invocation invocation) {
		byte[][] keys = LockKeys.bytes(invocation.keys());
		byte[][] arguments = LockKeys.bytes(invocation.arguments());
		ScriptOutputType type = ScriptOutputType.valueOf(invocation.script.returnType().name());
		return invocation.withSource ? this.commands.eval(invocation.script.text(), type, keys, arguments)
				: this.commands.evalsha(invocation.script.sha(), type, keys, arguments);
	}

	private static void await(Future<?> all, Duration timeout) {
		for (int part = 0; part < TIMEOUT_PARTS && !all.isDone(); part++) {
			try {
				all.get(timeout.toNanos() / TIMEOUT_PARTS, TimeUnit.NANOSECONDS);
			}
			catch (ExecutionException | TimeoutException ex) {
				// Ignore the exception here, because 'replyOf()' reports the outcome of
				// each call.
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				return;
			}
		}
	}

	private @Nullable Object replyOf(CompletableFuture<?> sent) {
		// Canceling prevents Lettuce from sending the command after a reconnect.
		if (sent.cancel(false)) {
			return new TimeoutException("No response within " + this.timeout.toMillis() + "ms");
		}
		return sent.<@Nullable Object>handle((reply, error) -> (error != null) ? error : reply).join();
	}

	@Override
	public void close() {
		failUnread();
		socket().ifPresent((socket) -> socket.removeListener(this.listener));
		// A stopped factory has closed the connection, and Lettuce warns about a second
		// close.
		if (this.own != null && !(this.own instanceof RedisChannelHandler<?, ?> handler && handler.isClosed())) {
			CompletableFuture<Void> unused = this.own.closeAsync();
		}
		super.close();
	}

}
