/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.concurrent.RecentWarnings;
import io.github.redlock.internal.core.concurrent.SystemTimeSource;
import io.github.redlock.internal.redis.script.ServerInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks which server is behind each node of one client. If two addresses led to the same
 * server, that server would have two votes and could form a quorum alone. Servers are
 * identified by their {@code run_id}. This ID is random and changes on restart. This
 * class is thread-safe.
 *
 * @see <a href="https://redis.io/docs/latest/commands/info/">INFO, section "server"</a>
 */
final class ServerIdentities {

	private static final Logger logger = BackgroundLogger.of(ServerIdentities.class);

	/** The {@code run_id} of each server, by node name. */
	private final Map<String, String> runIds = new ConcurrentHashMap<>();

	/** The product name and version of each server, by node name. */
	private final Map<String, String> products = new ConcurrentHashMap<>();

	private final Map<String, List<String>> warnings = new ConcurrentHashMap<>();

	private final Map<String, Boolean> mayLoseKeys = new ConcurrentHashMap<>();

	private final RecentWarnings logged = new RecentWarnings(SystemTimeSource::systemNanoTime);

	private volatile @Nullable String problem;

	private volatile @Nullable String eviction;

	/**
	 * Record the product name and the warnings for a node's server, and log the warnings
	 * if they have changed.
	 */
	void describe(String node, ServerInfo info, boolean quarantined, boolean evictionAllowed) {
		this.mayLoseKeys.put(node, info.mayLoseKeys(quarantined));
		if (info.evictsKeys() && !evictionAllowed) {
			this.eviction = "Redis node " + node + " has maxmemory-policy " + info.evictionPolicy() + " and "
					+ (info.get("maxmemory").isPresent() ? "a memory limit" : "does not report its memory limit");
		}
		List<String> found = info.warnings(quarantined, evictionAllowed);
		info.product().ifPresent((server) -> this.products.put(node, server));
		if (!found.equals(this.warnings.put(node, found)) && !found.isEmpty()) {
			logger.warn("Redis node {} may be unsafe for locks: {}", node, String.join("; ", found));
		}
	}

	/** Return the ID of the server on which a node locks, or an empty string. */
	synchronized String runId(String node) {
		return this.runIds.getOrDefault(node, "");
	}

	List<String> warnings(String node) {
		return this.warnings.getOrDefault(node, List.of());
	}

	boolean mayLoseKeys(String node) {
		return this.mayLoseKeys.getOrDefault(node, false);
	}

	/** Return the product name and version of a node's server, if known. */
	Optional<String> server(String node) {
		return Optional.ofNullable(this.products.get(node));
	}

	/**
	 * Record which server a node is connected to, unless another node already uses that
	 * server.
	 * @return an exception that explains why the node cannot be used, or {@code null} if
	 * the node can be used
	 */
	synchronized @Nullable Throwable check(String node, String runId) {
		this.runIds.remove(node);
		for (Map.Entry<String, String> other : this.runIds.entrySet()) {
			if (other.getValue().equals(runId)) {
				return report(node, "points to the same server as node " + other.getKey() + "; list each server once");
			}
		}
		this.runIds.put(node, runId);
		return null;
	}

	/**
	 * Record a configuration problem and log it at most once per hour.
	 * @return an exception that explains why the node cannot be used
	 */
	Throwable report(String node, String description) {
		String message = "node " + node + " " + description;
		this.problem = message;
		if (this.logged.add(message)) {
			logger.error("Redis {}", message);
		}
		return new IllegalStateException(message);
	}

	/** Return the configuration problem that has been detected, if any. */
	Optional<String> problem() {
		return Optional.ofNullable(this.problem);
	}

	/** Describe a server that can evict keys without the operator's consent, if any. */
	Optional<String> eviction() {
		return Optional.ofNullable(this.eviction);
	}

}
