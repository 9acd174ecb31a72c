package io.github.redlock.internal.redis;

import java.time.Duration;

import io.github.redlock.internal.node.Vote;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the server behind a new connection can vote. The server must be
 * supported, must not belong to another node, and must be past the restart quarantine.
 * <p>
 * The quarantine keeps a server that lost its data in a restart from granting a lock that
 * another client still holds. Once the longest TTL has elapsed, all such locks have
 * expired.
 *
 * @param quarantine the minimum uptime, or zero; rounded up to whole seconds
 * @param identities the servers of all nodes
 * @param standalone whether to reject a Sentinel or a single member of a cluster
 * @see <a href=
 * "https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/">"Distributed Locks with Redis",
 * section "Performance, Crash Recovery and fsync"</a>
 */
record ServerCheck(Duration quarantine, ServerIdentities identities, boolean standalone) {

	/**
	 * Check a new connection, and record the product and its unsafe settings.
	 * @param cluster whether the information comes from one server of a Redis Cluster
	 * @return the failure that replaces the server's votes, or {@code null} if it can
	 * vote
	 */
	Vote.@Nullable Failed check(String node, ServerInfo info, boolean cluster) {
		this.identities.describe(node, info.product(), info.warnings(!this.quarantine.isZero() && !cluster));
		String problem = info.get("kvrocks_version").isPresent()
				? "runs Kvrocks, which can grant a write lock alongside a read lock; use Redis or Valkey"
				: (this.standalone && !cluster) ? checkMode(info) : null;
		if (problem != null) {
			return new Vote.Failed(Vote.Failed.Reason.UNHEALTHY, this.identities.report(node, problem));
		}
		return cluster ? null : checkIdentity(node, info);
	}

	/** Check that the server is not a duplicate and was not restarted recently. */
	Vote.@Nullable Failed checkIdentity(String node, ServerInfo info) {
		Throwable duplicate = info.get("run_id").map((runId) -> this.identities.check(node, runId)).orElse(null);
		if (duplicate != null) {
			return new Vote.Failed(Vote.Failed.Reason.UNHEALTHY, duplicate);
		}
		Throwable restarted = this.quarantine.isZero() ? null : checkUptime(info);
		return (restarted != null) ? new Vote.Failed(Vote.Failed.Reason.QUARANTINED, restarted) : null;
	}

	private @Nullable Throwable checkUptime(ServerInfo info) {
		String uptime = info.get("uptime_in_seconds").orElse(null);
		if (uptime == null) {
			return new IllegalStateException("the server does not report its uptime; grant the INFO permission,"
					+ " or set redlock.restart-quarantine to 0");
		}
		long seconds = this.quarantine.plusSeconds(1).minusNanos(1).toSeconds();
		// The reported uptime can be up to one second too high, because Redis subtracts
		// two truncated timestamps.
		if (Long.parseLong(uptime) > seconds) {
			return null;
		}
		// The uptime is in the cause, so that the message stays the same between probes.
		return new IllegalStateException(
				"the server restarted recently and may have lost locks; it is used again after " + seconds
						+ "s (redlock.restart-quarantine)",
				new IllegalStateException("uptime is " + uptime + "s"));
	}

	/** Return the problem and its fix if the server is not a standalone server. */
	private static @Nullable String checkMode(ServerInfo info) {
		return switch (info.get("redis_mode").or(() -> info.get("server_mode")).orElse("")) {
			case "cluster" -> "is part of a Redis Cluster; set cluster.nodes instead of host and port";
			case "sentinel" -> "is a Sentinel; set sentinel.master and sentinel.nodes instead of host and port";
			default -> null;
		};
	}

}
