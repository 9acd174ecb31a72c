/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.script;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The output of the Redis {@code INFO} command. Managed services omit some fields, so
 * every field is optional.
 *
 * @param fields the values by field name
 */
public record ServerInfo(Map<String, String> fields) {
	/**
	 * Matches Redis 8.6 and later. With I/O threads enabled, these versions can reply to
	 * a command before writing it to the append-only file.
	 */
	private static final Pattern REPLIES_BEFORE_FSYNC = Pattern.compile("Redis (8\\.([6-9]|\\d\\d)|9|\\d\\d)\\..*");

	private static final Pattern NUMBER = Pattern.compile("-?\\d{1,18}");

	public static ServerInfo parse(String text) {
		return new ServerInfo(text.lines()
			.map((line) -> line.split(":", 2))
			.filter((pair) -> pair.length == 2)
			.collect(Collectors.toMap((pair) -> pair[0], (pair) -> pair[1].strip(), (first, _) -> first)));
	}

	public Optional<String> get(String field) {
		return Optional.ofNullable(this.fields.get(field)).filter((value) -> !value.isEmpty());
	}

	public OptionalLong number(String field) {
		return get(field).filter(NUMBER.asMatchPredicate()).stream().mapToLong(Long::parseLong).findFirst();
	}

	/** Return {@code standalone}, {@code cluster} or {@code sentinel}, if known. */
	public String mode() {
		return get("redis_mode").or(() -> get("server_mode")).orElse("");
	}

	/**
	 * Return whether the server is known to store all keys itself. A proxy could route a
	 * script by its first key, and run the other requests on the wrong shard.
	 */
	public boolean isStandalone() {
		return mode().equals("standalone") && runId().isPresent();
	}

	/**
	 * Return the product name and version of the server. Kvrocks and Valkey are checked
	 * first, because they also report a {@code redis_version} field.
	 */
	public Optional<String> product() {
		return get("kvrocks_version").map("Kvrocks "::concat)
			.or(() -> get("valkey_version").map("Valkey "::concat))
			.or(() -> get("redis_version").map("Redis "::concat));
	}

	public boolean isLoading() {
		return "1".equals(this.fields.get("loading"));
	}

	public boolean isReplica() {
		return "slave".equals(this.fields.get("role"));
	}

	public Optional<String> runId() {
		return get("run_id");
	}

	public Optional<String> replicationId() {
		return get("master_replid");
	}

	/** Return whether both reports are known to come from one process. */
	public boolean isSameProcess(ServerInfo other) {
		return runId().isPresent() && runId().equals(other.runId());
	}

	/**
	 * Return whether this master has its data from another master, whose replica it was.
	 * Since Redis 7.0, a master that starts from a snapshot also reports a former
	 * replication history, but it has received no replication traffic.
	 */
	public boolean isPromoted() {
		long formerOffset = number("second_repl_offset").orElse(-1);
		// A replica that has never reached its master reports an offset of one.
		return formerOffset > 0 && number("total_net_repl_input_bytes").orElse(formerOffset - 1) > 0;
	}

	/** Return whether the server reports that a restart can lose confirmed writes. */
	public boolean losesWritesInRestart() {
		return lacksAof() || repliesBeforeFsync();
	}

	/**
	 * Return a warning for each server setting that could allow two clients to hold the
	 * same lock.
	 */
	public List<String> warnings(boolean quarantined, boolean evictionAllowed) {
		List<String> warnings = new ArrayList<>();
		if (evictsKeys() && !evictionAllowed) {
			warnings.add("maxmemory-policy " + evictionPolicy()
					+ " with a memory limit can evict held locks (use noeviction and keep spare memory or, if a"
					+ " cache relies on eviction, stop all instances and move the locks to a separate server;"
					+ " new instances fail to start unless redlock.allow-eviction is true)");
		}
		if (!quarantined && lacksAof()) {
			warnings.add("a restart loses held locks because AOF persistence is disabled (set appendonly yes and"
					+ " appendfsync always, first with CONFIG SET because a restart would discard existing data, and then in"
					+ " the configuration file, and keep the AOF on a persistent volume, or set redlock.restart-quarantine)");
		}
		else if (!quarantined && repliesBeforeFsync()) {
			warnings.add("with I/O threads, this version can reply before writing to the AOF, so a crash can lose held"
					+ " locks (set io-threads 1 or redlock.restart-quarantine)");
		}
		if (runId().isEmpty()) {
			warnings.add("INFO is denied or reports no run_id, so a server that is listed twice cannot be detected"
					+ " (grant +info or, if that does not help, verify that all nodes are different servers, and"
					+ " set wait-for-replicas if they have replicas and support the WAIT command)");
		}
		return List.copyOf(warnings);
	}

	/**
	 * Return whether the server may forget a lock and grant it again. This is assumed if
	 * it does not report its settings.
	 * @param quarantined whether the restart quarantine covers a loss in a restart
	 */
	public boolean mayLoseKeys(boolean quarantined) {
		return runId().isEmpty() || evictsKeys() || (!quarantined && losesWritesInRestart());
	}

	public String evictionPolicy() {
		return get("maxmemory_policy").orElse("noeviction");
	}

	public boolean evictsKeys() {
		// Redis Enterprise has a memory limit, but does not report it.
		return !evictionPolicy().equals("noeviction") && !"0".equals(this.fields.get("maxmemory"));
	}

	private boolean lacksAof() {
		return "0".equals(this.fields.get("aof_enabled"));
	}

	private boolean repliesBeforeFsync() {
		return "1".equals(this.fields.get("io_threads_active"))
				&& REPLIES_BEFORE_FSYNC.matcher(product().orElse("")).matches();
	}
}
