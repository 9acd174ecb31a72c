/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.replica;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.internal.redis.replica.ReplicationInfo.Replica;
import io.github.redlock.internal.redis.script.NodeErrors;
import io.github.redlock.internal.redis.script.ServerInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.util.StringUtils;

/**
 * Decides how many replicas must acknowledge a write before the vote of one server
 * counts, and warns if a failover can lose locks. Unless a number is configured, it is
 * that of the {@link CountedReplicas}. Thread-safe.
 */
public final class ReplicaRequirement {

	/** How long no {@code WAIT} command is sent after the server has rejected one. */
	static final long REJECTION_NANOS = Duration.ofSeconds(5).toNanos();

	/** The typical time to notice that a replica has left, and to reconnect later. */
	private static final Duration RECOVERY_TIME = Duration.ofSeconds(3);

	private static final Logger logger = BackgroundLogger.of(ReplicaRequirement.class);

	private final String name;

	private final @Nullable Integer configured;

	private final Duration timeout;

	private final LongSupplier clock;

	private final Runnable onNewGeneration;

	private final CountedReplicas counted;

	private final ReplicaWarnings warnings;

	/** The {@code run_id} of the server, once there has been a connection. */
	private @Nullable String server;

	private long connectedAt;

	private long refreshAt;

	private int listed;

	private int disconnected;

	/** Whether all listed replicas have acknowledged all votes that have counted. */
	private boolean replicated;

	private boolean everAcknowledged;

	private boolean failing;

	private @Nullable Long rejectedAt;

	/**
	 * How to enable the {@code WAIT} command, if the server has rejected the last one.
	 */
	private @Nullable String waitFix;

	/** Whether a new connection has found replicas, none of which can be counted. */
	private boolean undescribed;

	/**
	 * Create the requirement for one server.
	 * @param configured a fixed number of replicas, or {@code null} to count them
	 * @param timeout how long the server waits for its replicas
	 * @param onNewGeneration see
	 * {@link io.github.redlock.internal.core.node.LockNode#generation()}
	 */
	public ReplicaRequirement(String name, @Nullable Integer configured, Duration timeout, LongSupplier clock,
			Runnable onNewGeneration) {
		this.name = name;
		this.configured = configured;
		this.timeout = timeout;
		this.clock = clock;
		this.onNewGeneration = onNewGeneration;
		this.counted = new CountedReplicas(timeout);
		this.warnings = new ReplicaWarnings(name);
	}

	/** Return the current time, which the caller notes before it requests a report. */
	public long now() {
		return this.clock.getAsLong();
	}

	/** Count the replicas of the server to which a new connection leads. */
	public synchronized void connected(ServerInfo info, long askedAt) {
		String runId = info.get("run_id").orElse("");
		boolean sameServer = runId.equals(this.server);
		this.connectedAt = now();
		boolean promoted = this.counted.connected(info, sameServer, askedAt, this.connectedAt);
		if (!sameServer) {
			if (this.server != null && !(promoted && this.replicated)) {
				this.onNewGeneration.run();
			}
			this.server = runId;
			this.replicated = false;
			this.rejectedAt = null;
			this.waitFix = null;
			this.warnings.serverChanged();
		}
		this.undescribed = ReplicationInfo.of(info).hasOnlyUndescribedReplicas(info.mode().equals("cluster"));
		if (!info.mode().equals("sentinel")) {
			warnIfHidden(ReplicationInfo.of(info));
		}
		update(ReplicationInfo.of(info));
	}

	/** Return the time until the replicas must be counted again. */
	public synchronized long nanosUntilRefresh() {
		return Objects.equals(this.configured, 0) ? Nanos.FOREVER : this.refreshAt - now();
	}

	/** Return whether to count the replicas again, and if so, start a new interval. */
	public synchronized boolean claimRefresh() {
		boolean due = nanosUntilRefresh() <= 0;
		this.refreshAt = due ? now() + CountedReplicas.REFRESH_NANOS : this.refreshAt;
		return due;
	}

	/** Count the replicas of the server to which the current connection leads. */
	public synchronized void refresh(ServerInfo server, long askedAt) {
		ReplicationInfo info = ReplicationInfo.of(server);
		warnIfHidden(info);
		if (!info.isAbsent()) {
			this.counted.refresh(info, askedAt, now());
			update(info);
		}
	}

	private void update(ReplicationInfo info) {
		if (this.configured != null && this.counted.isMissing()) {
			this.counted.countOnlyPresent();
		}
		int count = this.counted.size();
		this.listed = info.replicas().size();
		this.disconnected = this.counted.countDisconnected(info);
		this.replicated &= count > 0;
		this.refreshAt = now() + ((this.configured == null && info.addresses(Replica::online).size() > count)
				? CountedReplicas.JOINING_REFRESH_NANOS : CountedReplicas.REFRESH_NANOS);
		if (this.configured == null) {
			this.warnings.trackCount(count);
			this.warnings.trackCatchingUp(count == 0 && info.withData().findAny().isPresent(), now());
		}
	}

	/**
	 * Return whether a replica is missing, and the current connection is too old to show
	 * whether the node's address now leads to that replica.
	 */
	public synchronized boolean needsNewConnection() {
		return this.counted.isMissing()
				&& (now() - this.connectedAt >= CountedReplicas.REFRESH_NANOS || this.counted.isGraceOver(now()));
	}

	/** Return whether it is useful to check if Sentinels monitor the server. */
	public synchronized boolean looksForSentinels() {
		return this.configured == null && this.counted.size() > 0 && !this.counted.isMonitored();
	}

	public synchronized void sentinelsFound() {
		logger.info("Redis node {} is monitored by Sentinel. If its last replica leaves, locking pauses for about {}s",
				this.name, Duration.ofNanos(CountedReplicas.DEMOTION_NANOS).plus(RECOVERY_TIME).toSeconds());
		this.counted.markMonitored();
	}

	/** Return the command to send after a write, or {@code null} if none is needed. */
	public synchronized @Nullable Wait nextWait() {
		boolean rejected = this.rejectedAt != null && now() - this.rejectedAt < REJECTION_NANOS;
		int required = (this.configured != null) ? this.configured : rejected ? 0 : this.counted.size();
		return (required > 0) ? new Wait(required, Math.max(this.timeout.toMillis(), 1)) : null;
	}

	/**
	 * Evaluate the reply to a {@code WAIT} command.
	 * @return the failure to report instead of the server's votes, or {@code null} if the
	 * votes count
	 */
	public synchronized Vote.@Nullable Failed check(Wait wait, @Nullable Object reply) {
		this.failing = false;
		this.waitFix = (!(reply instanceof Long) && rejectsWait(reply)) ? fix(reply) : null;
		if (reply instanceof Long replicas) {
			this.everAcknowledged = true;
			this.warnings.waitAccepted();
			// A replica that has just joined cannot stand in for one that has left.
			long acknowledged = (this.disconnected > 0) ? Math.min(replicas, wait.replicas() - 1) : replicas;
			if (acknowledged >= wait.replicas()) {
				this.replicated = acknowledged >= this.listed;
				return null;
			}
			return fail("only " + acknowledged + " of " + wait.replicas() + " replica(s) of " + this.name
					+ " acknowledged a lock within " + wait.timeoutMillis()
					+ "ms. Restore or remove the replica, increase redlock.replica-timeout if it is slow, or set"
					+ " wait-for-replicas to a lower number and accept that a failover can lose locks", null);
		}
		if (this.configured == null && rejectsWait(reply)) {
			continueWithoutWait(reply);
			return null;
		}
		return fail(
				"the WAIT command failed on " + this.name + ". "
						+ (NodeErrors.mayBeUnsupported(reply)
								? fix(reply)
										+ ", or set wait-for-replicas to 0 and accept that a failover can lose locks"
								: "This is expected during a failover; otherwise, check that the server is the master"),
				reply);
	}

	/** Return whether the latest {@code WAIT} command has failed. */
	public synchronized boolean isFailing() {
		return this.failing;
	}

	/**
	 * A proxy can reject the command in any words. An unknown error is not a rejection if
	 * the command has worked before.
	 */
	private boolean rejectsWait(@Nullable Object reply) {
		return NodeErrors.isUnsupported(reply) || (!this.everAcknowledged && NodeErrors.mayBeUnsupported(reply));
	}

	private void continueWithoutWait(@Nullable Object reply) {
		this.rejectedAt = now();
		this.replicated = false;
		this.warnings.waitRejected(fix(reply));
	}

	private Vote.Failed fail(String message, @Nullable Object reply) {
		this.failing = true;
		this.warnings.waitFailed(message);
		return new Vote.Failed(FailureReason.UNREPLICATED,
				new IllegalStateException(message, (reply instanceof Throwable error) ? error : null));
	}

	private static String fix(@Nullable Object reply) {
		return NodeErrors.isUnsupported(reply) ? "Grant +wait" : "Allow WAIT in the proxy";
	}

	/** A server that denies {@code INFO} altogether already has a warning of its own. */
	private void warnIfHidden(ReplicationInfo info) {
		this.warnings
			.trackHidden(this.configured == null && StringUtils.hasLength(this.server) && info.hidesReplicas());
	}

	/**
	 * Describe the problem and its fix if the server has replicas for which this client
	 * cannot wait, unless it is configured not to wait.
	 */
	public synchronized Optional<String> unawaited() {
		String problem = "Redis node " + this.name + " has replicas, but the library cannot wait for them, because ";
		if (this.waitFix != null && (this.listed > 0 || this.undescribed)) {
			return Optional.of(problem + "WAIT is denied or unsupported. " + this.waitFix);
		}
		return (this.configured == null && this.undescribed)
				? Optional.of(problem + "INFO does not describe them. If the server supports the WAIT command, set"
						+ " wait-for-replicas to their number")
				: Optional.empty();
	}

	public synchronized List<String> warnings() {
		return this.warnings.list();
	}

}
