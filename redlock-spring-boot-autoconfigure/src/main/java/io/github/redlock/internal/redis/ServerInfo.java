/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The output of the Redis {@code INFO} command. Managed services omit some fields, so
 * every field is optional.
 *
 * @param fields the values by field name
 */
record ServerInfo(Map<String, String> fields) {
	/**
	 * Matches Redis 8.6 and later. With I/O threads enabled, these versions can reply to
	 * a command before writing it to the append-only file.
	 */
	private static final Pattern REPLIES_BEFORE_FSYNC = Pattern.compile("Redis (8\\.([6-9]|\\d\\d)|9|\\d\\d)\\..*");

	private static final Pattern REPLICA = Pattern.compile("slave\\d+");

	/** Matches a replica that has reported to its master within the last two seconds. */
	private static final Pattern UP_TO_DATE = Pattern.compile(".*\\blag=[0-2]\\b.*");

	private static final Pattern OFFSET = Pattern.compile("\\boffset=(\\d{1,18})");

	static ServerInfo parse(String text) {
		return new ServerInfo(text.lines()
			.map((line) -> line.split(":", 2))
			.filter((pair) -> pair.length == 2)
			.collect(Collectors.toMap((pair) -> pair[0], (pair) -> pair[1].strip(), (first, second) -> first)));
	}

	Optional<String> get(String field) {
		return Optional.ofNullable(this.fields.get(field)).filter((value) -> !value.isEmpty());
	}

	/** Return {@code standalone}, {@code cluster} or {@code sentinel}, if known. */
	String mode() {
		return get("redis_mode").or(() -> get("server_mode")).orElse("");
	}

	/**
	 * Return whether the server is known to store all keys itself. A proxy could route a
	 * script by its first key, and run the other requests on the wrong shard.
	 */
	boolean isStandalone() {
		return mode().equals("standalone") && get("run_id").isPresent();
	}

	/** Return the master's position in its replication stream, or 0 if it is unknown. */
	long masterOffset() {
		return get("master_repl_offset").map(Long::parseLong).orElse(0L);
	}

	/**
	 * Return the number of replicas that the master lists as online. It does so as soon
	 * as it has sent the snapshot, and also for a client that only reads the stream.
	 */
	int countOnlineReplicas() {
		return (int) onlineReplicas().count();
	}

	/** Return whether any replica has acknowledged something, and could be promoted. */
	boolean hasReplicaWithData() {
		return onlineReplicas().anyMatch((replica) -> offsetOf(replica) > 0);
	}

	/**
	 * Return the number of replicas that respond and have acknowledged the given offset.
	 */
	int countReplicasAt(long offset) {
		return (int) onlineReplicas().filter(UP_TO_DATE.asMatchPredicate())
			.filter((replica) -> offsetOf(replica) >= Math.max(offset, 1))
			.count();
	}

	private static long offsetOf(String replica) {
		Matcher offset = OFFSET.matcher(replica);
		return offset.find() ? Long.parseLong(offset.group(1)) : 0;
	}

	private Stream<String> onlineReplicas() {
		return this.fields.entrySet()
			.stream()
			.filter((field) -> REPLICA.matcher(field.getKey()).matches() && field.getValue().contains("state=online"))
			.map(Map.Entry::getValue);
	}

	/**
	 * Return the product name and version of the server. Kvrocks and Valkey are checked
	 * first, because they also report a {@code redis_version} field.
	 */
	Optional<String> product() {
		return get("kvrocks_version").map("Kvrocks "::concat)
			.or(() -> get("valkey_version").map("Valkey "::concat))
			.or(() -> get("redis_version").map("Redis "::concat));
	}

	/**
	 * Return a warning for each server setting that could allow two clients to hold the
	 * same lock.
	 */
	List<String> warnings(boolean quarantined) {
		List<String> warnings = new ArrayList<>();
		if (evictsKeys()) {
			warnings.add("maxmemory-policy " + evictionPolicy()
					+ " with a memory limit can evict held locks (use noeviction)");
		}
		if (!quarantined && lacksAof()) {
			warnings.add("a restart loses held locks because AOF persistence is disabled (set appendonly yes and"
					+ " appendfsync always, or redlock.restart-quarantine)");
		}
		else if (!quarantined && repliesBeforeFsync()) {
			warnings.add("with I/O threads, this version can reply before writing to the AOF, so a crash can lose held"
					+ " locks (set io-threads 1, or redlock.restart-quarantine)");
		}
		if (get("run_id").isEmpty()) {
			warnings.add("INFO is denied or reports no run_id, so a server that is listed twice cannot be detected"
					+ " (verify that all nodes are different servers, and set wait-for-replicas if they have replicas)");
		}
		return List.copyOf(warnings);
	}

	/**
	 * Return whether the server may forget a lock and grant it again. This is assumed if
	 * it does not report its settings.
	 * @param quarantined whether the restart quarantine covers a loss in a restart
	 */
	boolean mayLoseKeys(boolean quarantined) {
		return get("run_id").isEmpty() || evictsKeys() || (!quarantined && (lacksAof() || repliesBeforeFsync()));
	}

	private String evictionPolicy() {
		return get("maxmemory_policy").orElse("noeviction");
	}

	private boolean evictsKeys() {
		return !evictionPolicy().equals("noeviction") && !get("maxmemory").orElse("0").equals("0");
	}

	private boolean lacksAof() {
		return "0".equals(this.fields.get("aof_enabled"));
	}

	private boolean repliesBeforeFsync() {
		return "1".equals(this.fields.get("io_threads_active"))
				&& REPLIES_BEFORE_FSYNC.matcher(product().orElse("")).matches();
	}
}
