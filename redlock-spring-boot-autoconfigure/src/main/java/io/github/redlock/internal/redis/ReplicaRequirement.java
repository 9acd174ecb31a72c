/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.concurrent.BackgroundLogger;
import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.internal.redis.script.NodeErrors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.util.StringUtils;

/**
 * Decides how many replicas must acknowledge a write before the vote of one server
 * counts. Unless a number is configured, it follows the replicas that the server lists.
 * <p>
 * The number rises as soon as a replica has loaded its data and caught up with the
 * master. It falls only after a replica has been missing, silent or far behind for
 * {@link #GRACE_NANOS five seconds}, because a replica that has just left may have been
 * promoted. It also falls only on a new connection, which would have led to the promoted
 * replica. Thread-safe.
 */
final class ReplicaRequirement {

	static final long GRACE_NANOS = Duration.ofSeconds(5).toNanos();

	static final long REFRESH_NANOS = Duration.ofSeconds(1).toNanos();

	/** The interval while the server lists a replica that is not yet counted. */
	static final long JOINING_REFRESH_NANOS = REFRESH_NANOS / 4;

	private static final String NO_REPLICA = "no replica is online anymore, so a failover can lose held locks"
			+ " (restore the replica)";

	private static final String CATCHING_UP = "no replica has caught up with the master yet, so a failover can lose held locks";

	private static final Logger logger = BackgroundLogger.of(ReplicaRequirement.class);

	private final String name;

	private final @Nullable Integer configured;

	private final Duration timeout;

	private final LongSupplier clock;

	/** The {@code run_id} of the server whose replicas are counted. */
	private String server = "";

	/**
	 * The recent replication offsets of that server, by the time of their observation.
	 */
	private final NavigableMap<Long, Long> offsets = new TreeMap<>((first, second) -> Long.signum(first - second));

	private @Nullable FormerServer former;

	private int counted;

	private boolean lostLastReplica;

	/** Since when the server has had replicas with data, none of which is counted. */
	private @Nullable Long catchingUpSince;

	private boolean catchingUpLogged;

	private long refreshAt;

	private @Nullable String shortfall;

	/** When a replica last left, if the server lists fewer than are counted. */
	private @Nullable Long missingSince;

	/** The number of replicas that remained when they were last counted. */
	private int lastRemaining;

	/** Why the current connection cannot wait for replicas, if it cannot. */
	private @Nullable String unsupported;

	/**
	 * Create the requirement for one server.
	 * @param configured a fixed number of replicas, or {@code null} to count them
	 * @param timeout how long the server waits for its replicas
	 */
	ReplicaRequirement(String name, @Nullable Integer configured, Duration timeout, LongSupplier clock) {
		this.name = name;
		this.configured = configured;
		this.timeout = timeout;
		this.clock = clock;
	}

	/** Count the replicas of the server to which a new connection leads. */
	synchronized void connected(ServerInfo info) {
		this.unsupported = null;
		String runId = info.get("run_id").orElse("");
		long now = this.clock.getAsLong();
		boolean unknownServer = !runId.equals(this.server) && !switchTo(runId, now);
		int before = this.counted;
		if ((refresh(info) && this.counted == before) || unknownServer) {
			this.shortfall = null;
			this.missingSince = null;
			this.catchingUpSince = null;
			setCounted(countRemaining(info, now));
		}
	}

	/**
	 * Start observing another server, and return whether it was in use a moment ago.
	 * While an address changes, it can lead back to the former master, which keeps its
	 * number.
	 */
	private boolean switchTo(String runId, long now) {
		FormerServer former = this.former;
		this.former = new FormerServer(this.server, this.counted, now);
		this.server = runId;
		this.offsets.clear();
		if (former == null || !former.runId.equals(runId) || now - former.leftAt >= GRACE_NANOS) {
			return false;
		}
		this.missingSince = null;
		setCounted(former.counted);
		return true;
	}

	/** Return the time until the replicas must be counted again. */
	synchronized long nanosUntilRefresh() {
		return (this.configured == null) ? this.refreshAt - this.clock.getAsLong() : Nanos.FOREVER;
	}

	/** Return whether to count the replicas again, and if so, start a new interval. */
	synchronized boolean claimRefresh() {
		boolean due = nanosUntilRefresh() <= 0;
		this.refreshAt = due ? this.clock.getAsLong() + REFRESH_NANOS : this.refreshAt;
		return due;
	}

	/**
	 * Count the replicas, and return whether the number must change. The caller must then
	 * open a new connection.
	 */
	synchronized boolean refresh(ServerInfo info) {
		long now = this.clock.getAsLong();
		this.offsets.put(now, info.masterOffset());
		this.refreshAt = now + ((info.countOnlineReplicas() > this.counted) ? JOINING_REFRESH_NANOS : REFRESH_NANOS);
		int remaining = countRemaining(info, now);
		boolean departure = remaining < this.lastRemaining;
		this.lastRemaining = remaining;
		if (remaining < this.counted) {
			if (this.missingSince == null || departure) {
				this.missingSince = now;
			}
			return now - this.missingSince >= GRACE_NANOS;
		}
		this.missingSince = null;
		int before = this.counted;
		// A replica that is further behind would make every WAIT fail.
		int caughtUp = info.countReplicasAt(offsetAt(now - allowedLagNanos() + JOINING_REFRESH_NANOS));
		setCounted(Math.max(caughtUp, before));
		trackCatchingUp(this.configured == null && this.counted == 0 && remaining > 0, now);
		return this.counted > before;
	}

	/**
	 * Count the replicas that are neither silent nor far behind. The result is never zero
	 * while the server lists a replica that could be promoted.
	 */
	private int countRemaining(ServerInfo info, long now) {
		long longAgo = now - allowedLagNanos() - 2 * REFRESH_NANOS;
		this.offsets.headMap(Objects.requireNonNullElse(this.offsets.floorKey(longAgo), longAgo)).clear();
		return Math.max(info.countReplicasAt(offsetAt(longAgo)), info.hasReplicaWithData() ? 1 : 0);
	}

	private void trackCatchingUp(boolean catchingUp, long now) {
		this.catchingUpSince = catchingUp ? Objects.requireNonNullElse(this.catchingUpSince, now) : null;
		boolean lasting = this.catchingUpSince != null && now - this.catchingUpSince >= GRACE_NANOS;
		if (lasting && !this.catchingUpLogged) {
			logger.warn("Redis node {} may be unsafe for locks: {}", this.name, CATCHING_UP);
		}
		this.catchingUpLogged = lasting;
	}

	/** Unless it is asked, a replica reports its offset only once per second. */
	private long allowedLagNanos() {
		return Math.max(this.timeout.toNanos(), REFRESH_NANOS);
	}

	/** Return an offset that the server had reached by the given time. */
	private long offsetAt(long time) {
		Map.Entry<Long, Long> observed = this.offsets.floorEntry(time);
		return (observed != null) ? observed.getValue() : 0;
	}

	synchronized boolean isReplicaMissing() {
		return this.missingSince != null;
	}

	private void setCounted(int replicas) {
		if (replicas != this.counted && this.configured == null) {
			this.lostLastReplica = replicas == 0;
			logger.info("Redis node {} has {} replica(s) to wait for instead of {}", this.name, replicas, this.counted);
			if (this.lostLastReplica) {
				logger.warn("Redis node {} may be unsafe for locks: {}", this.name, NO_REPLICA);
			}
		}
		this.counted = replicas;
	}

	/** Return the command to send after a write, or {@code null} if none is needed. */
	synchronized @Nullable Wait nextWait() {
		int required = (this.configured != null) ? this.configured : (this.unsupported != null) ? 0 : this.counted;
		return (required > 0) ? new Wait(required, Math.max(this.timeout.toMillis(), 1)) : null;
	}

	/**
	 * Evaluate the reply to a {@code WAIT} command.
	 * @return the failure to report instead of the server's votes, or {@code null} if the
	 * votes count
	 */
	synchronized Vote.@Nullable Failed check(Wait wait, @Nullable Object reply) {
		if (reply instanceof Long acknowledged && acknowledged >= wait.replicas()) {
			this.shortfall = null;
			return null;
		}
		if (this.configured == null && NodeErrors.isUnsupported(reply)) {
			if (this.unsupported == null) {
				this.unsupported = "a failover can lose held locks, because WAIT is denied or unsupported ("
						+ StringUtils.uncapitalize(fix(reply)) + ", or set wait-for-replicas to 0 to accept this risk)";
				logger.warn("Redis node {} may be unsafe for locks: {}", this.name, this.unsupported);
			}
			return null;
		}
		this.shortfall = describe(wait, reply);

		return new Vote.Failed(FailureReason.UNREPLICATED,
				new IllegalStateException(this.shortfall, (reply instanceof Throwable error) ? error : null));
	}

	private String describe(Wait wait, @Nullable Object reply) {
		if (reply instanceof Long acknowledged) {
			return "only " + acknowledged + " of " + wait.replicas() + " replica(s) of " + this.name
					+ " acknowledged a lock within " + wait.timeoutMillis()
					+ "ms. Restore or remove the replica, increase redlock.replica-timeout if it is slow, or set"
					+ " wait-for-replicas to a lower number and accept that a failover can lose locks";
		}
		return "the WAIT command failed on " + this.name + ". "
				+ (NodeErrors.isUnsupported(reply)
						? fix(reply) + ", or set wait-for-replicas to 0 and accept that a failover can lose locks"
						: "This is expected during a failover; otherwise, check that the server is the master");
	}

	private static String fix(@Nullable Object reply) {
		return (reply instanceof UnsupportedOperationException)
				? "List the server in redlock.nodes instead of sharing this connection factory" : "Grant +wait";
	}

	synchronized List<String> warnings() {
		return Stream
			.of(this.unsupported, this.shortfall,
					(this.catchingUpSince != null) ? CATCHING_UP : this.lostLastReplica ? NO_REPLICA : null)
			.filter(Objects::nonNull)
			.toList();
	}

	private record FormerServer(String runId, int counted, long leftAt) {
	}

}
