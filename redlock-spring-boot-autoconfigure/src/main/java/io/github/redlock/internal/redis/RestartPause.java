/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.node.LockNode.Pause;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.ServerInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a master that has lost its locks in a restart from granting them again. The
 * Redlock specification calls this a delayed restart. One instance follows the masters of
 * a node or, in a Redis Cluster, one of its servers.
 * <p>
 * Suppose that A holds a lock, and the server restarts without an AOF. B's next
 * connection finds another {@code run_id}, so B sends no acquisition until the uptime
 * exceeds the default TTL. By then, A's lock has been repaired or its validity has ended.
 * Unlike the quarantine of the {@link ServerCheck}, the pause lets renewals, repairs and
 * releases through, because A would otherwise lose its lock in a rolling restart.
 * <p>
 * The specification keeps a server out of use for one TTL after it has started. As a
 * default, that rule would delay the first lock on every new server, as in each test. The
 * price of requiring a changed {@code run_id} is that a client that starts after the
 * restart does not pause.
 * <p>
 * A new {@code run_id} causes no pause in these cases:
 * <ul>
 * <li>The server is the first that this client sees, as in a test.</li>
 * <li>Both the server and its predecessor write each lock to an AOF.</li>
 * <li>The server is a promoted replica. Its address does not show that, because an
 * endpoint keeps its address in a failover, and a restarted pod can get a new one. A
 * running pause continues if the replica may have copied the restarted master.</li>
 * </ul>
 * Thread-safe.
 *
 * @see <a href=
 * "https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/">"Distributed Locks with Redis",
 * section "Performance, Crash Recovery and fsync"</a>
 */
final class RestartPause {

	private static final Logger logger = BackgroundLogger.of(RestartPause.class);

	private final String name;

	private final Duration length;

	private final LongSupplier clock;

	private @Nullable ServerInfo first;

	private @Nullable ServerInfo latest;

	private volatile @Nullable Restart restart;

	/**
	 * Create an instance that has seen no server yet.
	 * @param length the uptime that a restarted server must exceed, or zero for no pause
	 */
	RestartPause(String name, Duration length, LongSupplier clock) {
		this.name = name;
		this.length = length;
		this.clock = clock;
	}

	/** Examine the server to which a new connection leads, before it gets a request. */
	synchronized void connected(ServerInfo server) {
		if (this.length.isZero() || server.get("run_id").isEmpty() || server.isReplica() || server.isLoading()) {
			return;
		}
		ServerInfo previous = this.latest;
		this.latest = server;
		if (this.first == null || previous == null) {
			this.first = server;
		}
		else if (server.isPromoted()) {
			Restart seen = this.restart;
			this.restart = (seen != null && seen.isMadeGoodBy(server)) ? null : seen;
		}
		else if (!server.isSameProcess(previous) && !server.isSameProcess(this.first) && isYoung(server)
				&& (server.losesWritesInRestart() || previous.losesWritesInRestart())) {
			long now = this.clock.getAsLong();
			Restart seen = this.restart;
			// During a pause, the previous server has already lost its locks.
			ServerInfo complete = (seen != null && current().isPresent()) ? seen.before : previous;
			this.restart = new Restart(complete, now, now + remainingFor(server).toNanos());
			current().ifPresent((pause) -> logger.warn("Redis node {}: {}", this.name, pause.failure().describe()));
		}
	}

	/** Return whether a lock from before the server's start can still be valid. */
	private boolean isYoung(ServerInfo server) {
		return remainingFor(server).compareTo(Duration.ZERO) > 0;
	}

	private Duration remainingFor(ServerInfo server) {
		// The reported uptime can be up to one second too high.
		return this.length.minusSeconds(Math.max(server.number("uptime_in_seconds").orElse(0) - 1, 0));
	}

	/** Return the pause, if one is running. */
	Optional<Pause> current() {
		Restart seen = this.restart;
		if (seen == null) {
			return Optional.empty();
		}
		long now = this.clock.getAsLong();
		if (seen.endsAt - now <= 0) {
			return Optional.empty();
		}
		long seconds = Duration.ofNanos(seen.endsAt - now).plusSeconds(1).minusNanos(1).toSeconds();
		String message = "the server has restarted without an AOF that keeps every lock, so it grants no new lock for"
				+ " another " + seconds + "s, until the locks that it may have lost have expired (to avoid this pause,"
				+ " set appendonly yes, appendfsync always and io-threads 1)";
		return Optional.of(new Pause(now - seen.seenAt,
				new Vote.Failed(FailureReason.RESTARTED, new IllegalStateException(message))));
	}

	/** A restart, with the last report of a master that had all locks. */
	private record Restart(ServerInfo before, long seenAt, long endsAt) {

		/** Return whether a promoted replica continues the history of that master. */
		boolean isMadeGoodBy(ServerInfo promoted) {
			return promoted.get("master_replid2").equals(this.before.get("master_replid"));
		}

	}

}
