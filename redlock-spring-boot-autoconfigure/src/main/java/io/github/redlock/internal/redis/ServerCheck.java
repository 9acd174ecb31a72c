package io.github.redlock.internal.redis;

import io.github.redlock.internal.node.Vote;
import org.jspecify.annotations.Nullable;

/**
 * Whether the server behind a new connection may vote: it is none that votes already
 * under another name, and has been running for long enough.
 *
 * @param quarantine how long it must have been running
 * @param identities the servers of the other nodes
 * @param standalone whether it has to be a server of its own, neither Sentinel nor a part
 * of a cluster
 */
record ServerCheck(RestartQuarantine quarantine, ServerIdentities identities, boolean standalone) {

	/**
	 * Check a new connection, and record the product and its unsafe settings.
	 * @param cluster whether the information comes from one server of a Redis Cluster
	 * @return the failure that replaces the server's votes, or {@code null} if it can
	 * vote
	 */
	Vote.@Nullable Failed check(String node, ServerInfo info, boolean cluster) {
		this.identities.describe(node, info.product(), info.warnings(this.quarantine.isEnabled() && !cluster));
		String misfit = info.get("kvrocks_version").isPresent()
				? "runs Kvrocks, which can grant a write lock alongside a read lock; use Redis or Valkey"
				: (this.standalone && !cluster) ? misfit(info) : null;
		if (misfit != null) {
			return new Vote.Failed(Vote.Failed.Reason.UNABLE, this.identities.misfit(node, misfit));
		}
		return cluster ? null : checkIdentity(node, info);
	}

	/** Check that the server is not a duplicate and was not restarted recently. */
	Vote.@Nullable Failed checkIdentity(String node, ServerInfo info) {
		Throwable duplicate = info.get("run_id").map((runId) -> this.identities.check(node, runId)).orElse(null);
		if (duplicate != null) {
			return new Vote.Failed(Vote.Failed.Reason.UNABLE, duplicate);
		}
		Throwable restarted = this.quarantine.check(info);
		return (restarted != null) ? new Vote.Failed(Vote.Failed.Reason.QUARANTINED, restarted) : null;
	}

	/**
	 * What the server is that a lock cannot use by itself.
	 */
	private static @Nullable String misfit(ServerInfo info) {
		return switch (info.get("redis_mode").or(() -> info.get("server_mode")).orElse("")) {
			case "cluster" ->
				"is a part of a Redis Cluster; make the whole cluster one node, by cluster.nodes of its entry"
						+ " instead of host and port, or use a server of its own";
			case "sentinel" ->
				"is a Sentinel; name the master that it manages, by sentinel.master and sentinel.nodes of its"
						+ " entry instead of host and port";
			default -> null;
		};
	}

}
