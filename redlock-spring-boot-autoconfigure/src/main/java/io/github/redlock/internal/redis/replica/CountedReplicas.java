/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.replica;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.github.redlock.internal.redis.replica.ReplicationInfo.Replica;
import io.github.redlock.internal.redis.script.ServerInfo;
import org.jspecify.annotations.Nullable;

/**
 * Follows the replicas of one master, and decides which of them must acknowledge a lock.
 * A replica that leaves may have been promoted, so it stays counted for a grace period.
 * The former master cannot grant locks in the meantime, which gives the node's address
 * time to change.
 * <p>
 * This class implements the following table. A replica is <em>present</em> if it has
 * loaded the data, responds, and is not far behind. In the state <em>complete</em>, all
 * counted replicas are present, which is also true if there are none. Otherwise, the
 * state is <em>missing</em>.
 *
 * <pre>
 * Rule  State     Event                                Action
 * 1     any       a replica has caught up              count it
 * 2     any       a counted replica is absent          start the grace period
 * 3     missing   all counted replicas are present     end the grace period
 * 4     missing   a new connection after that period   count only the present ones
 * 5     any       a connection to a promoted replica   count only its replicas
 * 6     any       a connection to any other server     also count its replicas
 * 7     any       rule 6 applies soon after rule 5     undo rule 5 first
 * </pre>
 *
 * Rule 4 assumes that after a failover, the address would lead to the new master by then.
 * Rules 6 and 7 keep waiting for the former replicas, because the server may be the
 * former master, which has restarted or to which the address has led back.
 * <p>
 * All times are in nanoseconds. Not thread-safe.
 */
final class CountedReplicas {

	static final long GRACE_NANOS = Duration.ofSeconds(5).toNanos();

	/**
	 * Sentinel demotes a former master about eleven seconds after a planned failover. A
	 * proxy can route to it until then, so the normal grace period would allow a second
	 * holder.
	 */
	static final long DEMOTION_NANOS = Duration.ofSeconds(15).toNanos();

	static final long REFRESH_NANOS = Duration.ofSeconds(1).toNanos();

	/** The interval while the server lists a replica that is not yet counted. */
	static final long JOINING_REFRESH_NANOS = REFRESH_NANOS / 4;

	private final long allowedLag;

	/** The recent offsets of the server, by the time of their observation. */
	private final NavigableMap<Long, Long> offsets = new TreeMap<>((first, second) -> Long.signum(first - second));

	private final Set<String> counted = new TreeSet<>();

	/** The replicas that are neither silent nor far behind, or else the last one. */
	private Set<String> present = Set.of();

	/** The counted replicas that are not present. */
	private Set<String> missing = Set.of();

	private long graceStart;

	/** For how long the master had heard from no replica when it last listed one. */
	private long silence;

	/** Whether Sentinels manage the server, but this client cannot ask them. */
	private boolean monitored;

	private @Nullable Master master;

	/** When rule 5 last applied. */
	private @Nullable Long promotedAt;

	/**
	 * Create an empty set.
	 * @param timeout how long the server waits for its replicas
	 */
	CountedReplicas(Duration timeout) {
		// Unless it is asked, a replica reports its offset only once per second.
		this.allowedLag = Math.max(timeout.toNanos(), REFRESH_NANOS);
	}

	/**
	 * Apply a report that has arrived on a new connection.
	 * @param sameServer whether the previous connection led to the same process
	 * @param askedAt when the report was requested
	 * @return whether the server is a promoted replica
	 */
	boolean connected(ServerInfo server, boolean sameServer, long askedAt, long now) {
		ReplicationInfo info = ReplicationInfo.of(server);
		boolean promoted = (!sameServer || isMissing()) && this.master != null && this.master.hasPromoted(server, now);
		if (!sameServer) {
			this.offsets.clear();
			this.missing = Set.of();
			this.silence = 0;
		}
		observe(info, now);
		if (promoted) {
			this.promotedAt = now;
			countOnlyPresent();
		}
		else if (!sameServer) {
			if (this.master != null && this.promotedAt != null
					&& now - this.promotedAt < (this.monitored ? DEMOTION_NANOS : GRACE_NANOS)) {
				this.counted.addAll(this.master.replicas);
			}
			this.counted.addAll(this.present);
		}
		count(info, askedAt, now);
		if (isGraceOver(now)) {
			countOnlyPresent();
			count(info, askedAt, now);
		}
		return promoted;
	}

	/** Apply a report that has arrived on an open connection. */
	void refresh(ReplicationInfo info, long askedAt, long now) {
		observe(info, now);
		count(info, askedAt, now);
	}

	private void observe(ReplicationInfo info, long now) {
		long longAgo = now - this.allowedLag - 2 * REFRESH_NANOS;
		this.offsets.put(now, info.offset());
		this.offsets.headMap(Objects.requireNonNullElse(this.offsets.floorKey(longAgo), longAgo)).clear();
		this.present = replicasAt(info, longAgo);
		if (this.present.isEmpty()) {
			// Never go on without a replica while the server lists one to promote.
			this.present = info.addresses(Replica::hasData)
				.stream()
				.sorted(Comparator.comparing((address) -> !this.counted.contains(address)))
				.limit(1)
				.collect(Collectors.toSet());
		}
		info.withData().mapToLong(Replica::lag).min().ifPresent((lag) -> this.silence = TimeUnit.SECONDS.toNanos(lag));
	}

	/** Apply rules 1 to 3. */
	private void count(ReplicationInfo info, long askedAt, long now) {
		// A replica that is further behind would make every WAIT fail.
		this.counted.addAll(replicasAt(info, now - this.allowedLag + JOINING_REFRESH_NANOS));
		Set<String> absent = new TreeSet<>(this.counted);
		absent.removeAll(this.present);
		if (!this.missing.containsAll(absent)) {
			this.graceStart = now;
		}
		this.missing = absent;
		if (!isMissing() && !this.counted.isEmpty()) {
			this.master = new Master(info.id(), askedAt, Set.copyOf(this.counted),
					info.withData().mapToLong(Replica::offset).min().orElse(0));
		}
	}

	/** Return the replicas that have reached the master's offset of the given time. */
	private Set<String> replicasAt(ReplicationInfo info, long time) {
		Map.Entry<Long, Long> observed = this.offsets.floorEntry(time);
		return info.addresses((replica) -> replica.hasReached((observed != null) ? observed.getValue() : 0));
	}

	/** Stop counting the missing replicas without waiting for the grace period. */
	void countOnlyPresent() {
		this.counted.clear();
		this.counted.addAll(this.present);
		this.missing = Set.of();
	}

	boolean isMissing() {
		return !this.missing.isEmpty();
	}

	/** Return whether a new connection would stop counting the missing replicas. */
	boolean isGraceOver(long now) {
		long elapsed = now - this.graceStart;
		boolean awaitsDemotion = this.monitored && this.present.isEmpty() && this.silence + elapsed < DEMOTION_NANOS;
		return isMissing() && elapsed >= GRACE_NANOS && !awaitsDemotion;
	}

	int size() {
		return this.counted.size();
	}

	/** Return the number of counted replicas that are no longer connected. */
	int countDisconnected(ReplicationInfo info) {
		Set<String> connected = info.addresses(Replica::hasData);
		return (int) this.missing.stream().filter(Predicate.not(connected::contains)).count();
	}

	boolean isMonitored() {
		return this.monitored;
	}

	void markMonitored() {
		this.monitored = true;
	}

	/**
	 * The latest report of a master that had replicas, all of which were present.
	 *
	 * @param id the ID of its replication history
	 * @param runningAt a time at which it was still running
	 * @param replicas its counted replicas
	 * @param offset the position that all of its replicas had acknowledged
	 */
	private record Master(String id, long runningAt, Set<String> replicas, long offset) {

		/**
		 * Return whether a server has taken over this master's history as one of its
		 * replicas. The master itself reports the same after a restart from a snapshot,
		 * but only a replica was running at the same time as the master.
		 */
		boolean hasPromoted(ServerInfo server, long now) {
			// The reported uptime can be up to one second too high.
			long uptime = TimeUnit.SECONDS.toNanos(server.number("uptime_in_seconds").orElse(0) - 1);
			return !server.isReplica() && uptime > now - this.runningAt
					&& server.get("master_replid2").orElse("").equals(this.id)
					&& server.number("second_repl_offset").orElse(Long.MAX_VALUE) > this.offset;
		}

	}

}
