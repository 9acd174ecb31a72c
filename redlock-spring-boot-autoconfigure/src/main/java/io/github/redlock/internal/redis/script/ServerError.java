/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.script;

import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * The error replies that indicate that a server cannot serve locks. The error code is
 * matched anywhere in the message, because a driver or an older server may put other text
 * before the code.
 *
 * @see <a href="https://redis.io/docs/latest/develop/reference/protocol-spec/">Redis
 * serialization protocol specification, section "Simple errors"</a>
 */
public enum ServerError {

	READONLY("READONLY", true, "the server is a read-only replica; use an address that always points to the master"),

	MASTERDOWN("MASTERDOWN", true, "the server is a disconnected replica; use the address of the master"),

	UNBLOCKED("UNBLOCKED", true, "the server changed its role; use an address that always points to the master"),

	NOAUTH("NOAUTH", true, "authentication is required; set the node's username and password"),

	WRONGPASS("WRONGPASS", true, "authentication failed; check the node's username and password"),

	LOADING("LOADING", false, "the server is loading its data; wait until it has finished"),

	BUSY("BUSY", false,
			"the server is blocked by a long-running script; stop the script with SCRIPT KILL"
					+ " or, if it has already written data, wait until it ends"),

	OOM("OOM", false, "the server is out of memory; free memory or increase maxmemory"),

	MISCONF("MISCONF", false, "the server rejects writes because it cannot persist data; check its disk and log"),

	NOREPLICAS("NOREPLICAS", false, "the server has fewer replicas than min-replicas-to-write; restore its replicas"),

	/**
	 * The Redis user lacks a permission. When a command is denied inside a script, Redis
	 * 7.0.15 omits the {@code NOPERM} code, so the message text is matched as well.
	 */
	NOPERM("NOPERM|ACL failure|can't run this command", false,
			"the Redis user lacks a required permission; grant it"
					+ " (see Redis nodes in the reference documentation)"),

	DENIED("DENIED|protected mode", false, "the server is in protected mode; configure authentication on the server"),

	MAX_CLIENTS("max number of clients", false,
			"the server has reached its connection limit; increase maxclients or look for a connection leak"),

	CLUSTERDOWN("CLUSTERDOWN", false, "the Redis Cluster is down; check the state of its shards"),

	TRYAGAIN("TRYAGAIN|ASK \\d+", false,
			"the hash slot of the resource is being moved to another shard; retry, and if this lasts, complete the resharding"
					+ " (if it was interrupted, run redis-cli --cluster fix <host>:<port>)"),

	MOVED("MOVED", false, "the server belongs to a Redis Cluster; configure the node with cluster.nodes"),

	UNKNOWN_COMMAND("unknown command|Unknown Redis command", false,
			"the server does not support a required command; check for a Sentinel, a proxy or a renamed command");

	private final Pattern pattern;

	private final boolean requiresReconnect;

	private final String description;

	ServerError(String regex, boolean requiresReconnect, String description) {
		this.pattern = Pattern.compile("(?<![A-Za-z])(?:" + regex + ")(?![A-Za-z])");
		this.requiresReconnect = requiresReconnect;
		this.description = description;
	}

	/**
	 * Classify an exception, or return {@code null} if it is not a known server error.
	 */
	public static @Nullable ServerError of(Throwable error) {
		for (ServerError known : values()) {
			if (known.pattern.matcher(String.valueOf(error.getMessage())).find()) {
				return known;
			}
		}
		Throwable cause = error.getCause();
		return (cause != null) ? of(cause) : null;
	}

	/**
	 * Return whether reconnecting may fix the error. A new connection resolves the
	 * server's address and reads the credentials again.
	 */
	boolean requiresReconnect() {
		return this.requiresReconnect;
	}

	/** Return a description of the problem and its fix. */
	public String description() {
		return this.description;
	}

}
