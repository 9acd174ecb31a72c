package io.github.redlock.internal.redis;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.NodeErrors;
import io.github.redlock.internal.redis.script.QueryCall;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.RedisSystemException;

/**
 * A connection to a server, together with the result of the {@link ServerCheck}. One
 * thread may send a batch while another thread waits for the replies to earlier batches.
 */
final class ServerSession {

	final Pipeline.Target target;

	private final String node;

	private final DriverConnection connection;

	private final ServerCheck check;

	private final String probeKey;

	/** Whether every batch must check that the server has not restarted. */
	private final boolean checksEveryBatch;

	private volatile Vote.@Nullable Failed rejection;

	private ServerSession(String node, DriverConnection connection, ServerCheck check, String probeKey, boolean shard) {
		this.node = node;
		this.connection = connection;
		this.check = check;
		this.probeKey = probeKey;
		boolean cluster = shard || connection.isCluster();
		ServerInfo info = parseInfo(
				connection.isCluster() ? connection.send(List.of(info("default"))).get().get(0) : connection.info());
		this.rejection = check.check(node, info, cluster);
		this.checksEveryBatch = !cluster && !check.quarantine().isZero() && connection.reconnectsSilently();
		this.target = connection.isCluster() ? Pipeline.Target.ANY_SERVER
				: info.isStandalone() ? Pipeline.Target.MERGED_REQUESTS : Pipeline.Target.SINGLE_REQUESTS;
	}

	/**
	 * Open a connection and check its server.
	 * @param shard whether the connection leads to one shard of a Redis Cluster
	 */
	static ServerSession open(String node, Supplier<DriverConnection> opener, ServerCheck check, String probeKey,
			boolean shard) {
		DriverConnection connection = null;
		try {
			connection = opener.get();
			return new ServerSession(node, connection, check, probeKey, shard);
		}
		catch (RuntimeException | Error ex) {
			if (connection != null) {
				connection.close();
			}
			throw ex;
		}
		finally {
			check.identities().recordAttempt(node);
		}
	}

	/**
	 * Return the failure to report instead of the server's votes, or {@code null} if the
	 * server can be used.
	 */
	Vote.@Nullable Failed rejection() {
		return this.rejection;
	}

	boolean isStale() {
		return this.connection.isStale();
	}

	boolean canSendAhead() {
		return this.rejection == null && this.connection.canSendAhead();
	}

	/**
	 * Write a batch. Some drivers can reconnect to a restarted server without reporting
	 * an error. For those drivers, an {@code INFO} call follows the batch to check that
	 * the server is not in its restart quarantine.
	 * @return a function that waits for the replies. If the write has failed, the
	 * function throws the exception
	 */
	Supplier<List<?>> send(List<Invocation> batch) {
		try {
			if (!this.checksEveryBatch) {
				return this.connection.send(batch);
			}
			Supplier<List<?>> sent = this.connection
				.send(Stream.concat(batch.stream(), Stream.of(info("server"))).toList());
			return () -> {
				List<?> replies = sent.get();
				if (this.rejection == null) {
					this.rejection = this.check.checkIdentity(this.node, parseInfo(replies.get(batch.size())));
				}
				return replies.subList(0, batch.size());
			};
		}
		catch (RuntimeException | Error ex) {
			return () -> {
				throw ex;
			};
		}
	}

	private Invocation info(String section) {
		return Invocation.withSource(new QueryCall(LockScript.INFO, List.of(this.probeKey), section));
	}

	/**
	 * Parse the reply to the {@code INFO} command. If the server denies the command or
	 * does not support it, the result has no fields. Any other known error is thrown as a
	 * connection failure, so that the server is not used without having been checked.
	 */
	private static ServerInfo parseInfo(@Nullable Object reply) {
		if (reply instanceof Throwable error && (NodeErrors.endsConnection(error) || NodeErrors.isTemporary(error))) {
			throw new RedisSystemException("INFO failed", error);
		}
		return ServerInfo.parse(String.join("\n", QueryCall.texts(reply)));
	}

	void close() {
		this.connection.close();
	}

}
