/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockNode.Pause;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.redis.script.ScriptCall;
import io.github.redlock.internal.redis.script.ServerInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Applies the rule for restarts: a server that may have lost locks grants no new one
 * until those have expired. Renewals, repairs and releases continue, so that a holder
 * keeps its lock in a rolling restart. The Redlock specification calls this a delayed
 * restart. One instance follows the masters of a node or, in a Redis Cluster, one of its
 * servers.
 * <p>
 * Suppose that A holds a lock, and the server restarts without its data. B's next
 * connection finds another {@code run_id}, so B sends no acquisition until the uptime
 * exceeds the {@linkplain ServerPolicy#pause(Duration) pause for its TTL}. By then, A's
 * lock has been repaired or its validity has ended.
 * <p>
 * By default, a new {@code run_id} causes no pause in these cases:
 * <ul>
 * <li>The server is the first that this client sees. Otherwise, the first lock on every
 * new server would be delayed, as in each test.</li>
 * <li>Both the server and its predecessor write each lock to an AOF, and have the same
 * {@link DataMarker}.</li>
 * <li>The server is a promoted replica. Its address does not show that, because an
 * endpoint keeps its address in a failover, and a restarted pod can get a new one. A
 * running pause continues if the replica may have copied the restarted master.</li>
 * </ul>
 * A quarantine removes these exceptions, because each can hide a loss. For example, a
 * host that crashes with {@code appendfsync everysec} keeps the marker, but not the locks
 * of its last second. Thread-safe.
 *
 * @see <a href=
 * "https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/">"Distributed Locks with Redis",
 * section "Performance, Crash Recovery and fsync"</a>
 */
final class RestartPause {

	private static final Logger logger = BackgroundLogger.of(RestartPause.class);

	private final String name;

	private final ServerPolicy policy;

	private final LongSupplier clock;

	private final Runnable onRestart;

	/** The restarts that may have lost locks, oldest first. */
	private final List<Loss> losses = new ArrayList<>();

	private @Nullable ServerInfo first;

	private @Nullable Master latest;

	/** The start from which the pause counts. */
	private volatile @Nullable Start start;

	/**
	 * Create an instance that has seen no server yet.
	 * @param onRestart see {@link LockNode#onRestart}
	 */
	RestartPause(String name, ServerPolicy policy, LongSupplier clock, Runnable onRestart) {
		this.name = name;
		this.policy = policy;
		this.clock = clock;
		this.onRestart = onRestart;
	}

	/** Return whether only the {@link DataMarker} can show a loss on this server. */
	boolean needsMarker(ServerInfo server) {
		return this.policy.pauses() && isMaster(server) && server.runId().isPresent() && !server.losesWritesInRestart();
	}

	private static boolean isMaster(ServerInfo server) {
		return !server.isReplica() && !server.isLoading();
	}

	/**
	 * Examine the server to which a new connection leads, before it gets a request.
	 * @param marker the server's {@link DataMarker}, if known
	 */
	synchronized void connected(ServerInfo server, @Nullable String marker) {
		if (!isMaster(server)) {
			return;
		}
		Master previous = this.latest;
		Master known = (previous != null && server.isSameProcess(previous.info)) ? previous : null;
		Master master = new Master(server, (known != null) ? known.start : startOf(server),
				(marker == null && known != null) ? known.marker : marker, server.replicationId());
		this.latest = master;
		ServerInfo original = Objects.requireNonNullElse(this.first, server);
		this.first = original;
		if (server.isPromoted()) {
			forgetLossesAvoidedBy(server);
		}
		else if (previous != null && known == null && server.runId().isPresent()) {
			if (!server.isSameProcess(original) && !master.hasLocksOf(previous)) {
				this.losses.removeIf((loss) -> remainingNanos(loss.start, ServerPolicy.MAX_PAUSE_FOR_TTL) <= 0);
				this.losses.add(new Loss(previous, master.start));
			}
			this.onRestart.run();
		}
		countFrom(latestStart(master));
	}

	private Start startOf(ServerInfo server) {
		OptionalLong uptime = server.number("uptime_in_seconds");
		long now = this.clock.getAsLong();
		// The reported uptime can be up to one second too high.
		return new Start(now - TimeUnit.SECONDS.toNanos(Math.max(uptime.orElse(0) - 1, 0)), now, uptime.isPresent());
	}

	/** Forget a loss and all later ones if a replica has the data from before them. */
	private void forgetLossesAvoidedBy(ServerInfo promoted) {
		for (int i = 0; i < this.losses.size(); i++) {
			if (promoted.get("master_replid2").equals(this.losses.get(i).before.replicationId)) {
				this.losses.subList(i, this.losses.size()).clear();
			}
		}
	}

	private @Nullable Start latestStart(Master master) {
		Start latestStart = this.policy.quarantines() ? master.start : null;
		for (Loss loss : this.losses) {
			if (latestStart == null || loss.start.at - latestStart.at > 0) {
				latestStart = loss.start;
			}
		}
		return latestStart;
	}

	private void countFrom(@Nullable Start next) {
		if (this.policy.pauses() && !Objects.equals(next, this.start)) {
			this.start = next;
			current(Duration.ZERO)
				.ifPresent((pause) -> logger.warn("Redis node {}: {}", this.name, pause.failure().describe()));
		}
	}

	/**
	 * Record a later report of a server's replication. A master changes its replication
	 * ID when its first replica connects, and that replica reports the new ID after its
	 * promotion.
	 */
	synchronized void refreshed(ServerInfo server, ServerInfo replication) {
		Master known = this.latest;
		if (known != null && server.isSameProcess(known.info) && !replication.isReplica()
				&& replication.replicationId().isPresent()) {
			this.latest = new Master(known.info, known.start, known.marker, replication.replicationId());
		}
	}

	/** Return whether a lock with any TTL still has to wait. */
	boolean affectsAnyLock() {
		Start since = this.start;
		return since != null && remainingNanos(since, ServerPolicy.MAX_PAUSE_FOR_TTL) > 0;
	}

	private long remainingNanos(Start since, Duration ttl) {
		return Nanos.of(this.policy.pause(ttl)) - (this.clock.getAsLong() - since.at);
	}

	/** See {@link LockNode#restartPause(Duration)}. */
	Optional<Pause> current(Duration ttl) {
		Start since = this.start;
		long remaining = (since != null) ? remainingNanos(since, ttl) : 0;
		if (since == null || remaining <= 0) {
			return Optional.empty();
		}
		return Optional.of(new Pause(this.clock.getAsLong() - since.seenAt,
				new Vote.Failed(reason(), new IllegalStateException(describe(since, ttl, remaining)))));
	}

	/** Return the failure of a call that must wait, or else {@code null}. */
	Vote.@Nullable Failed failureOf(ScriptCall call) {
		return call.isRejectedFor(reason()) ? current(call.requestedTtl()).map(Pause::failure).orElse(null) : null;
	}

	private FailureReason reason() {
		return this.policy.quarantines() ? FailureReason.QUARANTINED : FailureReason.RESTARTED;
	}

	private String describe(Start since, Duration ttl, long remainingNanos) {
		boolean longer = !this.policy.pause(ttl).equals(this.policy.pause(Duration.ZERO));
		String effect = ", so it grants no new lock" + (longer ? " with a TTL of " + MessageValues.format(ttl) : "")
				+ " for another " + Duration.ofNanos(remainingNanos - 1).plusSeconds(1).toSeconds() + "s";
		if (!this.policy.quarantines()) {
			return "the server has restarted without an AOF that kept every lock" + effect
					+ ", until the locks that it may have lost have expired (to avoid this pause, set appendonly yes,"
					+ " appendfsync always and io-threads 1 and keep the AOF on a persistent volume, or add a replica"
					+ " and fail over to it instead of restarting the master)";
		}
		return since.reported
				? "the server was restarted recently and may have lost locks" + effect + " (redlock.restart-quarantine)"
				: "the server does not report its uptime and may have lost locks" + effect
						+ " (grant the INFO permission or, if the server has appendonly yes, appendfsync always and"
						+ " io-threads 1, remove redlock.restart-quarantine)";
	}

	/**
	 * The start of a server process.
	 *
	 * @param at the latest time at which the process can have started
	 * @param seenAt when this client first reached the process
	 * @param reported whether the server has reported its uptime
	 */
	private record Start(long at, long seenAt, boolean reported) {
	}

	/** What this client last knew about a master. */
	private record Master(ServerInfo info, Start start, @Nullable String marker, Optional<String> replicationId) {

		boolean hasLocksOf(Master previous) {
			return this.marker != null && this.marker.equals(previous.marker) && !this.info.losesWritesInRestart()
					&& !previous.info.losesWritesInRestart();
		}

	}

	/** A restart that may have lost the locks of the master before it. */
	private record Loss(Master before, Start start) {
	}

}
