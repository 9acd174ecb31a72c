/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.ServerError;
import io.github.redlock.internal.redis.script.ServerInfo;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a server may be used for locks after a connection to it has been
 * opened. The server must be a supported product, must not already be in use as another
 * node, and must have been running for longer than the restart quarantine.
 * <p>
 * A server that loses its data in a restart could grant a lock that another client still
 * holds. The quarantine prevents this by excluding the server until all locks from before
 * the restart have expired. Those locks have expired once the longest TTL has elapsed.
 *
 * @param policy has the quarantine, which is rounded up to whole seconds
 * @param identities tracks which server each of the client's nodes is connected to
 * @param standalone whether to reject a Sentinel or a single member of a cluster
 * @see <a href=
 * "https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/">"Distributed Locks with Redis",
 * section "Performance, Crash Recovery and fsync"</a>
 */
record ServerCheck(ServerPolicy policy, ServerIdentities identities, boolean standalone) {

	Duration quarantine() {
		return this.policy.quarantine();
	}

	/**
	 * Check the server after a new connection has been opened, and record the server's
	 * product name and unsafe settings.
	 * @param cluster whether the information comes from one server of a Redis Cluster
	 * @return the failure to report instead of the server's votes, or {@code null} if the
	 * server can be used
	 */
	Vote.@Nullable Failed check(String node, ServerInfo info, boolean cluster) {
		if (info.isLoading()) {
			// While it loads its data, the server reports that persistence is disabled.
			return new Vote.Failed(FailureReason.UNHEALTHY,
					new IllegalStateException(ServerError.LOADING.description()));
		}
		this.identities.describe(node, info, !quarantine().isZero() && !cluster, this.policy.allowEviction());
		String problem = info.get("kvrocks_version").isPresent()
				? "runs Kvrocks, which can grant a write lock alongside a read lock; use Redis or Valkey"
				: (this.standalone && !cluster) ? checkMode(info) : null;
		if (problem != null) {
			return new Vote.Failed(FailureReason.UNHEALTHY, this.identities.report(node, problem));
		}
		return cluster ? null : checkIdentity(node, info);
	}

	/**
	 * Check that the server is not already in use as another node and has not restarted
	 * recently.
	 */
	private Vote.@Nullable Failed checkIdentity(String node, ServerInfo info) {
		Throwable duplicate = info.get("run_id").map((runId) -> this.identities.check(node, runId)).orElse(null);
		if (duplicate != null) {
			return new Vote.Failed(FailureReason.UNHEALTHY, duplicate);
		}
		Throwable restarted = quarantine().isZero() ? null : checkUptime(info);
		return (restarted != null) ? new Vote.Failed(FailureReason.QUARANTINED, restarted) : null;
	}

	private @Nullable Throwable checkUptime(ServerInfo info) {
		String uptime = info.get("uptime_in_seconds").orElse(null);
		if (uptime == null) {
			return new IllegalStateException("the server does not report its uptime; grant the INFO permission or,"
					+ " if the server has appendonly yes, appendfsync always and io-threads 1,"
					+ " set redlock.restart-quarantine to 0");
		}
		long seconds = quarantine().plusSeconds(1).minusNanos(1).toSeconds();
		// Require a strictly greater uptime. Redis computes the uptime from two
		// timestamps in whole seconds, so the reported value can be up to one second too
		// high.
		if (Long.parseLong(uptime) > seconds) {
			return null;
		}
		// Put the uptime in the cause rather than in the main message, so that repeated
		// checks of the server produce the same message.
		return new IllegalStateException(
				"the server was restarted recently and may have lost locks; it is used again after " + seconds
						+ "s (redlock.restart-quarantine)",
				new IllegalStateException("uptime is " + uptime + "s"));
	}

	/**
	 * If the server is a Sentinel or a cluster member, return a message that explains how
	 * to configure the node for such a server. Otherwise, return {@code null}.
	 */
	private static @Nullable String checkMode(ServerInfo info) {
		return switch (info.mode()) {
			case "cluster" -> "is part of a Redis Cluster; a whole cluster is one node, so list its servers in the"
					+ " cluster.nodes of a single entry instead of host and port";
			case "sentinel" -> "is a Sentinel; set sentinel.master and sentinel.nodes instead of host and port";
			default -> null;
		};
	}

}
