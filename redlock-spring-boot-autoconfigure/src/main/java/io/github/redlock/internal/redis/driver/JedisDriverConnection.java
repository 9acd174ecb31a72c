package io.github.redlock.internal.redis.driver;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

import io.github.redlock.internal.concurrent.DaemonThreads;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.ScriptCall;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.BinaryJedisPubSub;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisException;

import org.springframework.data.redis.connection.DefaultMessage;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisPipelineException;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/** A connection that uses Jedis. This class is loaded only if Jedis is in use. */
final class JedisDriverConnection extends DriverConnection {

	/**
	 * The maximum number of calls that run in parallel on a cluster. This number matches
	 * the default size of the Jedis connection pool for each server.
	 */
	private static final int CLUSTER_LANES = 8;

	private final String node;

	private final RedisConnectionFactory factory;

	private final ExecutorService lanes;

	private @Nullable Subscriber subscriber;

	JedisDriverConnection(String node, RedisConnectionFactory factory, RedisConnection connection, Runnable onClose) {
		super(connection, onClose);
		this.node = node;
		this.factory = factory;
		this.lanes = DaemonThreads.cachedPool("redlock-node-" + node + "-");
	}

	/**
	 * Set the read timeout for commands, replacing the timeout that was used for the
	 * connection handshake.
	 */
	void setReadTimeout(Duration timeout) {
		if (this.connection.getNativeConnection() instanceof Jedis jedis) {
			jedis.getConnection().setSoTimeout(Math.toIntExact(timeout.toMillis()));
		}
	}

	private boolean usesSentinel() {
		return this.factory instanceof JedisConnectionFactory jedis && jedis.isRedisSentinelAware();
	}

	@Override
	public boolean reconnectsSilently() {
		return usesSentinel() || !(this.connection.getNativeConnection() instanceof Jedis);
	}

	@Override
	public List<?> execute(List<ScriptCall> calls) {
		if (isCluster()) {
			return (calls.size() == 1) ? super.execute(calls) : executeInLanes(calls);
		}
		if (!usesSentinel()) {
			return executePipelined(this.connection, calls);
		}
		// Borrow a connection for each batch. After a Sentinel failover, the pool
		// provides connections to the new master, but a borrowed connection stays on the
		// old master.
		try (RedisConnection master = this.factory.getConnection()) {
			return executePipelined(master, calls);
		}
	}

	private static List<?> executePipelined(RedisConnection connection, List<ScriptCall> calls) {
		if (connection.getNativeConnection() instanceof Jedis jedis) {
			return executePipelined(jedis.getConnection(), calls);
		}
		connection.openPipeline();
		calls.forEach((call) -> call.execute(connection.scriptingCommands()));
		try {
			return connection.closePipeline();
		}
		catch (RedisPipelineException ex) {
			if (ex.getPipelineResult().size() != calls.size()) {
				throw ex;
			}
			return ex.getPipelineResult();
		}
	}

	/**
	 * Send the calls directly on the Jedis connection. A Spring Data Redis pipeline would
	 * increase the client's CPU time by about a third.
	 */
	private static List<?> executePipelined(Connection connection, List<ScriptCall> calls) {
		for (ScriptCall call : calls) {
			CommandArguments command = call.withSource
					? new CommandArguments(Protocol.Command.EVAL).add(call.script.text())
					: new CommandArguments(Protocol.Command.EVALSHA).add(call.script.sha());
			List<String> keys = call.keys();
			connection.sendCommand(command.add(keys.size()).addObjects(keys).addObjects(call.arguments()));
		}
		return connection.getMany(calls.size());
	}

	/**
	 * Run the calls on several threads, keeping calls for the same hash slot in order. A
	 * pipeline cannot be used, because Jedis pipelines do not follow cluster redirects.
	 */
	private List<?> executeInLanes(List<ScriptCall> calls) {
		CompletableFuture<?>[] last = new CompletableFuture<?>[CLUSTER_LANES];
		Arrays.fill(last, CompletableFuture.completedFuture(true));
		List<CompletableFuture<?>> replies = new ArrayList<>();
		for (ScriptCall call : calls) {
			int lane = call.slot() % CLUSTER_LANES;
			last[lane] = last[lane].thenApplyAsync((previous) -> executeAfter(previous, call), this.lanes);
			replies.add(last[lane]);
		}
		return replies.stream().map(CompletableFuture::join).toList();
	}

	@Override
	public void listen(String channel, Listener listener) {
		Subscriber started = new Subscriber(this.connection.getNativeConnection(), listener);
		this.subscriber = started;
		DaemonThreads.create("redlock-notices-" + this.node, () -> {
			started.read(channel);
			super.close();
		}).start();
	}

	@Override
	public void resubscribe(String channel) {
		Objects.requireNonNull(this.subscriber).write((open) -> open.subscribe(LockKeys.bytes(channel)));
	}

	@Override
	public void close() {
		this.lanes.shutdown();
		if (this.subscriber != null) {
			this.subscriber.stop();
		}
		else {
			super.close();
		}
	}

	/**
	 * A Jedis subscriber that sends no commands once its subscription has ended. If the
	 * subscriber sent a command at that point, Jedis would either reopen the socket
	 * without authenticating or write to a connection that has been returned to the pool.
	 */
	private static final class Subscriber extends BinaryJedisPubSub {

		private final Object client;

		private final Listener listener;

		private boolean writable;

		private boolean confirmed;

		private boolean stopped;

		private Subscriber(Object client, Listener listener) {
			this.client = client;
			this.listener = listener;
		}

		private void read(String channel) {
			try {
				if (this.client instanceof Jedis jedis) {
					jedis.subscribe(this, LockKeys.bytes(channel));
				}
				else {
					((UnifiedJedis) this.client).subscribe(this, LockKeys.bytes(channel));
				}
			}
			catch (RuntimeException ex) {
				synchronized (this) {
					this.writable = false;
				}
				this.listener.onFailure(ex);
			}
			stop();
		}

		private synchronized void write(Consumer<Subscriber> command) {
			if (this.writable) {
				command.accept(this);
			}
		}

		private synchronized void stop() {
			try {
				if (this.client instanceof Jedis jedis) {
					jedis.disconnect();
				}
				else {
					write(Subscriber::unsubscribe);
				}
			}
			catch (JedisException ex) {
				this.listener.onFailure(ex);
			}
			this.writable = false;
			this.stopped = true;
		}

		@Override
		public void onSubscribe(byte[] channel, int count) {
			if (!this.confirmed) {
				this.confirmed = true;
				synchronized (this) {
					this.writable = true;
					if (this.stopped) {
						stop();
					}
				}
			}
			this.listener.onChannelSubscribed(channel, count);
		}

		@Override
		public void onMessage(byte[] channel, byte[] message) {
			this.listener.onMessage(new DefaultMessage(channel, message), null);
		}

	}

}
