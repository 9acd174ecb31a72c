/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.NodeErrors;
import io.github.redlock.internal.redis.script.QueryCall;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.RedisConnectionFailureException;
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

	private final Optional<String> runId;

	/** Whether the server continues the replication history of another server. */
	private final boolean promoted;

	private final ReplicaRequirement replicas;

	/**
	 * Whether every batch must check that the server is not in its restart quarantine.
	 * Some drivers can reconnect to a restarted server without reporting an error.
	 */
	private final boolean checksEveryBatch;

	private volatile Vote.@Nullable Failed rejection;

	private volatile boolean outdated;

	private ServerSession(String node, DriverConnection connection, ServerCheck check, String probeKey, boolean shard,
			ReplicaRequirement replicas) {
		this.node = node;
		this.connection = connection;
		this.check = check;
		this.probeKey = probeKey;
		this.replicas = replicas;
		boolean cluster = shard || connection.isCluster();
		ServerInfo info = parseInfo(connection.routesCommands()
				? connection.send(List.of(info("default")), null).get().get(0) : connection.info());
		this.runId = info.get("run_id");
		this.promoted = info.get("second_repl_offset").filter((offset) -> !offset.equals("-1")).isPresent();
		this.rejection = check.check(node, info, cluster);
		replicas.connected(info);
		this.checksEveryBatch = !cluster && !check.quarantine().isZero() && connection.reconnectsSilently();
		this.target = connection.isCluster() ? Pipeline.Target.ANY_SERVER
				: info.isStandalone() ? Pipeline.Target.MERGED_REQUESTS : Pipeline.Target.SINGLE_REQUESTS;
	}

	/**
	 * Open a connection and check its server.
	 * @param shard whether the connection leads to one shard of a Redis Cluster
	 */
	static ServerSession open(String node, Supplier<DriverConnection> opener, ServerCheck check, String probeKey,
			boolean shard, ReplicaRequirement replicas) {
		DriverConnection connection = null;
		try {
			connection = opener.get();
			return new ServerSession(node, connection, check, probeKey, shard, replicas);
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

	/** Return whether too few replicas have acknowledged a batch of this connection. */
	boolean isUnreplicated() {
		Vote.Failed failure = this.rejection;
		return failure != null && failure.reason() == FailureReason.UNREPLICATED;
	}

	/**
	 * Return whether the latest batch must be repeated on a new connection, because it
	 * has waited for the wrong number of replicas or for those of a former master.
	 */
	boolean isOutdated() {
		return this.outdated || (isUnreplicated() && isStale());
	}

	boolean isStale() {
		return this.connection.isStale();
	}

	/** See {@link DriverConnection#repeatsCommands()}. */
	boolean repeatsCommands() {
		return this.connection.repeatsCommands();
	}

	/**
	 * Return whether this is neither the server of an earlier session nor a promoted
	 * replica.
	 */
	boolean hasRestartedSince(ServerSession earlier) {
		return !this.runId.equals(earlier.runId) && !this.promoted;
	}

	boolean canSendAhead() {
		return this.rejection == null && this.connection.canSendAhead();
	}

	/**
	 * Write a batch, followed by the commands that decide whether its votes count.
	 * @param wait the command that waits for the replicas, or {@code null}
	 * @return a function that waits for the replies to the batch, and updates the
	 * {@link #rejection()}. If the write has failed, the function throws the exception
	 */
	Supplier<List<?>> send(List<Invocation> batch, @Nullable Wait wait) {
		try {
			boolean countsReplicas = this.replicas.claimRefresh();

			List<Invocation> all = new ArrayList<>(batch);
			if (this.checksEveryBatch) {
				all.add(info("server"));
			}
			if (countsReplicas) {
				// Use no key, because the probe key can belong to another shard.
				all.add(Invocation.withSource(new QueryCall(LockScript.INFO, List.of(), "replication")));
			}
			Supplier<List<?>> sent = this.connection.send(all, wait);
			Runnable confirmation = (wait != null && this.connection.routesCommands()) ? confirm(wait) : null;
			return () -> {
				List<?> replies = sent.get();
				checkServer(replies.listIterator(batch.size()), countsReplicas, wait);
				if (confirmation != null && !isUnreplicated() && !this.outdated) {
					confirmation.run();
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

	/** Evaluate the replies to the commands that follow a batch. */
	private void checkServer(Iterator<?> replies, boolean countsReplicas, @Nullable Wait wait) {
		Vote.Failed failure = this.checksEveryBatch ? this.check.checkIdentity(this.node, parseInfo(replies.next()))
				: null;
		if (countsReplicas && needsNewConnection(parseInfo(replies.next()), wait != null)) {

			this.outdated = true;
			return;
		}
		reject(failure);
		if (wait != null) {
			checkReplicas(wait, replies.next());
		}
	}

	/**
	 * Count the replicas. If one is missing, it may have been promoted. A {@code WAIT}
	 * then fails and ends the connection, but an idle client sends none and must
	 * reconnect too.
	 */
	private boolean needsNewConnection(ServerInfo info, boolean waited) {
		return this.replicas.refresh(info) || (!waited && this.replicas.isReplicaMissing());
	}

	/**
	 * Write and wait a second time. A driver that hides its sockets may have repeated the
	 * first {@code WAIT} on a new socket, where it covers no writes, or on another
	 * server.
	 * @return the task that reads and evaluates the replies
	 */
	private Runnable confirm(Wait wait) {
		Invocation write = Invocation.withSource(new QueryCall(LockScript.PROBE, List.of(this.probeKey)));
		Supplier<List<?>> sent = this.connection.send(List.of(info("server"), write), wait);
		return () -> {
			List<?> replies = sent.get();
			if (!parseInfo(replies.get(0)).get("run_id").equals(this.runId)) {
				throw new RedisConnectionFailureException("The driver has switched to another server");
			}
			checkReplicas(wait, replies.get(2));
		};
	}

	private void checkReplicas(Wait wait, @Nullable Object reply) {
		if (reply instanceof Throwable error && NodeErrors.endsConnection(error)) {
			throw new RedisSystemException("WAIT failed", error);
		}
		reject(this.replicas.check(wait, reply));
	}

	private void reject(Vote.@Nullable Failed failure) {
		if (this.rejection == null) {
			this.rejection = failure;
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
