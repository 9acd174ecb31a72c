package io.github.redlock.internal.redis.driver;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.github.redlock.internal.concurrent.DaemonThreads;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.lettuce.core.AbstractRedisAsyncCommands;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration.LettuceClientConfigurationBuilder;
import org.springframework.data.redis.connection.lettuce.LettuceConnection;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * A connection that uses the asynchronous Lettuce API directly. A Spring Data Redis
 * pipeline is unsuitable, because it discards all replies if any reply is an error. This
 * class is loaded only if Lettuce is in use.
 */
final class LettuceDriverConnection extends DriverConnection {

	/**
	 * The number of shorter waits into which the read timeout is divided. A long process
	 * pause, such as a garbage collection, then uses up only one of these waits instead
	 * of the entire timeout.
	 */
	private static final int TIMEOUT_PARTS = 8;

	private final RedisClusterAsyncCommands<byte[], byte[]> commands;

	private final Duration timeout;

	private final @Nullable SentinelWatcher watcher;

	/** The batches whose replies have not been read, oldest first. */
	private final Queue<List<CompletableFuture<Object>>> unread = new ConcurrentLinkedQueue<>();

	LettuceDriverConnection(String node, RedisConnectionFactory factory, LettuceConnection connection, Duration timeout,
			Runnable onClose) {
		super(connection, onClose);
		this.timeout = timeout;
		// Look up the master's address before connecting. In the opposite order, a
		// failover between the two steps would go undetected.
		this.watcher = SentinelWatcher.of(factory);
		this.commands = connection.getNativeConnection();
		if (this.watcher != null) {
			DaemonThreads.create("redlock-sentinel-" + node, this.watcher).start();
		}
	}

	/**
	 * Create a factory for dedicated connections that has the client settings of another
	 * factory, but does not reconnect automatically.
	 */
	static RedisConnectionFactory dedicatedCopy(LettuceConnectionFactory original, RedisConfiguration servers,
			Duration connectTimeout) {
		LettuceClientConfiguration client = original.getClientConfiguration();
		ClientOptions options = client.getClientOptions().orElseGet(ClientOptions::create);
		LettuceClientConfigurationBuilder builder = LettuceClientConfiguration.builder()
			.clientName("redlock")
			.commandTimeout(connectTimeout)
			.shutdownQuietPeriod(Duration.ZERO)
			.clientOptions(options.mutate()
				.autoReconnect(false)
				.timeoutOptions(TimeoutOptions.create())
				.socketOptions(options.getSocketOptions().mutate().connectTimeout(connectTimeout).build())
				.build());
		client.getClientResources().ifPresent(builder::clientResources);
		client.getRedisCredentialsProviderFactory().ifPresent(builder::redisCredentialsProviderFactory);
		if (client.isUseSsl()) {
			builder.useSsl().verifyPeer(client.getVerifyMode());
		}
		LettuceConnectionFactory copy = new LettuceConnectionFactory(servers, builder.build());
		copy.setShareNativeConnection(false);
		copy.afterPropertiesSet();
		return copy;
	}

	@Override
	public boolean reconnectsSilently() {
		return !(this.commands instanceof AbstractRedisAsyncCommands<?, ?> known)
				|| known.getConnection().getOptions().isAutoReconnect();
	}

	@Override
	public boolean isStale() {
		return (this.watcher != null && this.watcher.hasMasterChanged())
				|| (this.commands instanceof AbstractRedisAsyncCommands<?, ?> known && !known.getConnection().isOpen());
	}

	@Override
	public boolean canSendAhead() {
		return !isStale();
	}

	@Override
	public Supplier<List<?>> send(List<Invocation> batch) {
		List<CompletableFuture<Object>> sent = batch.stream().map((each) -> send(each).toCompletableFuture()).toList();
		this.unread.add(sent);
		return () -> {
			await(CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new)));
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

	private void await(Future<?> all) {
		for (int part = 0; part < TIMEOUT_PARTS && !all.isDone(); part++) {
			try {
				all.get(this.timeout.toNanos() / TIMEOUT_PARTS, TimeUnit.NANOSECONDS);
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

	private @Nullable Object replyOf(CompletableFuture<Object> sent) {
		// Canceling prevents Lettuce from sending the command after a reconnect.
		if (sent.cancel(false)) {
			return new TimeoutException("No response within " + this.timeout.toMillis() + "ms");
		}
		return sent.handle((reply, error) -> (error != null) ? error : reply).join();
	}

	@Override
	public void close() {
		this.unread.forEach((batch) -> batch.forEach((command) -> command.cancel(false)));
		if (this.watcher != null) {
			this.watcher.stop();
		}
		super.close();
	}

}
