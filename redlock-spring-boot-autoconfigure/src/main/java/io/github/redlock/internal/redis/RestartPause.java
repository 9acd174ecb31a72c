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
import io.github.redlock.internal.redis.DataMarker.Mark;
import io.github.redlock.internal.redis.DataMarker.Reading;
import io.github.redlock.internal.redis.DataMarker.Request;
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
 * <li>The server is the first that this client sees, and no other instance has left a
 * notice of a loss. Otherwise, the first lock on every new server would be delayed, as in
 * each test.</li>
 * <li>Both the server and its predecessor write each lock to an AOF, and the server has
 * this client's latest mark in its {@link DataMarker}.</li>
 * <li>The server is a <em>successor</em>, such as a promoted replica or the new master of
 * a hash slot, and has the latest mark that replicas must have received. Its address does
 * not show a promotion, because an endpoint keeps its address in a failover, and a
 * restarted pod can get a new one. If it hides its promotion, it needs the latest mark of
 * all. A running pause continues if the replica may have copied the restarted
 * master.</li>
 * </ul>
 * A quarantine removes these exceptions, because each can hide a loss. For example, a
 * host that crashes with {@code appendfsync everysec} can keep the latest mark, but not
 * the locks that followed it. Thread-safe.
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

	/** The events that may have lost locks, oldest first. */
	private final List<Loss> losses = new ArrayList<>();

	private @Nullable Master latest;

	/** The process before the latest, to which an address can lead back in a failover. */
	private @Nullable ServerInfo former;

	/** The mark that a successor must have. */
	private @Nullable Mark replicated;

	/**
	 * Whether the latest master is that of another shard, whose slots have moved here.
	 */
	private boolean inherited;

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

	/** Return whether the {@link DataMarker} of a server is to be used. */
	boolean usesMarker(ServerInfo server) {
		return this.policy.pauses() && isMaster(server) && server.runId().isPresent();
	}

	private static boolean isMaster(ServerInfo server) {
		return !server.isReplica() && !server.isLoading();
	}

	/** Continue with the knowledge about the server that has had this shard's slots. */
	void succeed(RestartPause predecessor) {
		Master master;
		Mark mark;
		List<Loss> earlier;
		synchronized (predecessor) {
			master = predecessor.latest;
			mark = predecessor.replicated;
			earlier = List.copyOf(predecessor.losses);
		}
		synchronized (this) {
			this.latest = master;
			this.former = null;
			this.replicated = mark;
			this.losses.clear();
			this.losses.addAll(earlier);
			this.inherited = master != null;
		}
	}

	private boolean isSuccessor(ServerInfo server) {
		Master previous = this.latest;
		if (previous == null || this.inherited) {
			return previous != null;
		}
		// A managed service can hide a promotion, but no restart overlaps its
		// predecessor.
		boolean overlaps = !server.isSameProcess(previous.info) && startOf(server).at - previous.markedAt < 0
				&& isRecent(previous) && this.replicated != null;
		return (server.isPromoted() || overlaps) && !isSamePromotion(server, previous.info)
				&& !isSamePromotion(server, this.former);
	}

	private static boolean isSamePromotion(ServerInfo server, @Nullable ServerInfo other) {
		return other != null && server.isSameProcess(other)
				&& server.get("master_replid2").equals(other.get("master_replid2"));
	}

	/**
	 * Return the request that shows whether a server has the data of the latest master,
	 * or {@code null} if there is nothing to look for.
	 */
	synchronized @Nullable Request search(ServerInfo server) {
		Master previous = this.latest;
		if (previous == null) {
			return null;
		}
		Mark sought = server.isSameProcess(previous.info) ? null : previous.mark;
		if (isSuccessor(server)) {
			// A backup that was restored alongside the master looks like a hidden
			// promotion.
			boolean replica = server.isPromoted() || this.inherited || previous.mark == null;
			sought = isRecent(previous) ? (replica ? this.replicated : previous.mark) : null;
		}
		return (sought != null) ? new Request(sought.key(), server.runId().orElseThrow(), sought, null, longestPause())
				: null;
	}

	/**
	 * Examine the server to which a new connection leads, before it gets a request.
	 * @param search the result of the {@link #search}, if there is one
	 */
	synchronized void connected(ServerInfo server, @Nullable Reading search) {
		if (!isMaster(server)) {
			return;
		}
		Master previous = this.latest;
		boolean successor = isSuccessor(server);
		Master known = (previous != null && server.isSameProcess(previous.info)) ? previous : null;
		Master master = (known != null)
				? new Master(server, known.start, server.replicationId(), known.mark, known.markedAt)
				: new Master(server, startOf(server), server.replicationId(), null, this.clock.getAsLong());
		this.latest = master;
		this.inherited = false;
		if (previous != null && successor) {
			checkSuccessor(server, previous, search);
		}
		else if (previous != null && known == null && server.runId().isPresent() && !server.isPromoted()) {
			boolean kept = search != null && search.found() && !server.losesWritesInRestart()
					&& !previous.info.losesWritesInRestart();
			if (!kept && (this.former == null || !server.isSameProcess(this.former))) {
				addLoss(previous.replicationId, master.start);
			}
			this.onRestart.run();
		}
		if (previous != null && known == null) {
			this.former = previous.info;
		}
		countFromLatestStart();
	}

	private void checkSuccessor(ServerInfo server, Master previous, @Nullable Reading search) {
		boolean avoided = server.isPromoted() && forgetLossesAvoidedBy(server);
		if (!avoided && search != null && !search.found()) {
			addLoss(previous.replicationId, replacementOf(previous, search));
			this.onRestart.run();
		}
	}

	/**
	 * Return whether this client has used a master recently. A client that has been away
	 * cannot tell when that master was replaced, and would needlessly begin a pause.
	 */
	private boolean isRecent(Master master) {
		return this.clock.getAsLong() - master.markedAt < Nanos.of(longestPause());
	}

	/** Return the time of a master's replacement: now, unless a notice is earlier. */
	private Start replacementOf(Master previous, @Nullable Reading search) {
		Start noticed = ago(Optional.ofNullable(search).map(Reading::lossAge).orElse(Duration.ZERO));
		return (noticed.at - previous.markedAt > 0) ? noticed : ago(Duration.ZERO);
	}

	/** Return the request that advances a marker, and publishes the latest loss. */
	synchronized Request advance(ServerInfo server, @Nullable String key) {
		Duration lossAge = latestLoss().map((loss) -> Duration.ofNanos(this.clock.getAsLong() - loss.at)).orElse(null);
		return new Request(key, server.runId().orElseThrow(), this.replicated, lossAge, longestPause());
	}

	/**
	 * Record the result of an {@link #advance}.
	 * @param acknowledged whether the required replicas have the new mark
	 */
	synchronized void advanced(ServerInfo server, @Nullable Reading reading, boolean acknowledged) {
		Master known = this.latest;
		if (reading == null || known == null || !server.isSameProcess(known.info)) {
			return;
		}
		Mark mark = reading.mark();
		if (mark != null) {
			this.latest = new Master(known.info, known.start, known.replicationId, mark, this.clock.getAsLong());
		}
		if (mark != null && acknowledged) {
			this.replicated = mark;
		}
		else if (!reading.found()) {
			// The marker is new, or has been lost, moved or deleted.
			this.replicated = (mark != null) ? mark.earliest() : null;
		}
		Optional.ofNullable(reading.lossAge()).ifPresent(this::learnOfLoss);
	}

	/** Pause because of a loss that the server's process does not show. */
	synchronized void learnOfLoss(Duration age) {
		Start loss = ago(age);
		if (latestLoss().map((known) -> loss.at - known.at > DataMarker.TOLERANCE.toNanos()).orElse(true)) {
			addLoss(Optional.empty(), loss);
			countFromLatestStart();
			this.onRestart.run();
		}
	}

	private void addLoss(Optional<String> replicationIdBefore, Start start) {
		this.losses.removeIf((loss) -> remainingNanos(loss.start, ServerPolicy.MAX_PAUSE_FOR_TTL) <= 0);
		this.losses.add(new Loss(replicationIdBefore, start));
	}

	private Duration longestPause() {
		return this.policy.pause(ServerPolicy.MAX_PAUSE_FOR_TTL);
	}

	private Start ago(Duration age) {
		long now = this.clock.getAsLong();
		return new Start(now - Nanos.of(age), now, true);
	}

	private Start startOf(ServerInfo server) {
		OptionalLong uptime = server.number("uptime_in_seconds");
		long now = this.clock.getAsLong();
		// The reported uptime can be up to one second too high.
		return new Start(now - TimeUnit.SECONDS.toNanos(Math.max(uptime.orElse(0) - 1, 0)), now, uptime.isPresent());
	}

	/**
	 * Forget a loss and all later ones if a replica has the data from before them.
	 * @return whether there was such a loss
	 */
	private boolean forgetLossesAvoidedBy(ServerInfo promoted) {
		Optional<String> history = promoted.get("master_replid2");
		for (int i = 0; history.isPresent() && i < this.losses.size(); i++) {
			if (history.equals(this.losses.get(i).replicationIdBefore)) {
				this.losses.subList(i, this.losses.size()).clear();
				return true;
			}
		}
		return false;
	}

	private Optional<Start> latestLoss() {
		return this.losses.stream().map(Loss::start).reduce(Start::later);
	}

	private void countFromLatestStart() {
		Start next = latestLoss().orElse(null);
		if (this.policy.quarantines() && this.latest != null) {
			next = (next != null) ? this.latest.start.later(next) : this.latest.start;
		}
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
			this.latest = new Master(known.info, known.start, replication.replicationId(), known.mark, known.markedAt);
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
			return "the server has restarted without an AOF that kept every lock, or has replaced a server whose data it lacks"
					+ effect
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
	 * The start of a server process, or another event after which locks can be missing.
	 *
	 * @param at the latest time at which the event can have happened
	 * @param seenAt when this client learned of the event
	 * @param reported whether the server has reported its uptime
	 */
	private record Start(long at, long seenAt, boolean reported) {

		Start later(Start other) {
			return (other.at - this.at > 0) ? other : this;
		}

	}

	/**
	 * What this client last knew about a master.
	 *
	 * @param markedAt when this client received the mark, or else first reached the
	 * master
	 */
	private record Master(ServerInfo info, Start start, Optional<String> replicationId, @Nullable Mark mark,
			long markedAt) {
	}

	/** An event that may have lost the locks of the master before it. */
	private record Loss(Optional<String> replicationIdBefore, Start start) {
	}

}
