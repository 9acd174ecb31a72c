/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.redis.script.ServerError;
import io.github.redlock.internal.redis.script.ServerInfo;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a server may be used for locks after a connection to it has been
 * opened. The server must be a supported product, and must not already be in use as
 * another node.
 *
 * @param policy how to treat servers that can lose keys
 * @param identities tracks which server each of the client's nodes is connected to
 * @param standalone whether to reject a Sentinel or a single member of a cluster
 */
record ServerCheck(ServerPolicy policy, ServerIdentities identities, boolean standalone) {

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
		this.identities.describe(node, info, this.policy.quarantines(), this.policy.allowEviction());
		String problem = info.get("kvrocks_version").isPresent()
				? "runs Kvrocks, which can grant a write lock alongside a read lock; use Redis or Valkey"
				: (this.standalone && !cluster) ? checkMode(info) : null;
		if (problem != null) {
			return new Vote.Failed(FailureReason.UNHEALTHY, this.identities.report(node, problem));
		}
		return cluster ? null : checkIdentity(node, info);
	}

	/** Check that the server is not already in use as another node. */
	private Vote.@Nullable Failed checkIdentity(String node, ServerInfo info) {
		Throwable duplicate = info.runId().map((runId) -> this.identities.check(node, runId)).orElse(null);
		return (duplicate != null) ? new Vote.Failed(FailureReason.UNHEALTHY, duplicate) : null;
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
