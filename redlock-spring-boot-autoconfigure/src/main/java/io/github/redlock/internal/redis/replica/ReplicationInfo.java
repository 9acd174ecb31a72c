/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.replica;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.github.redlock.internal.redis.script.ServerInfo;

/**
 * The replication state that a server reports in {@code INFO}.
 *
 * @param id the ID of the server's replication history, or an empty string
 * @param offset the server's position in that history, or 0 if it is unknown
 * @param replicas the listed replicas in any state, by address
 * @param reported the number of replicas that the server reports, if it does
 * @see <a href="https://redis.io/docs/latest/commands/info/">INFO, section
 * "replication"</a>
 */
record ReplicationInfo(String id, long offset, Map<String, Replica> replicas, OptionalLong reported) {

	private static final Pattern REPLICA = Pattern.compile("slave\\d+");

	static ReplicationInfo of(ServerInfo info) {
		List<ServerInfo> entries = info.fields()
			.entrySet()
			.stream()
			.filter((field) -> REPLICA.matcher(field.getKey()).matches())
			.map((field) -> ServerInfo.parse(field.getValue().replace(',', '\n').replace('=', ':')))
			// Among replicas with the same address, list the responsive ones first, and
			// of those the most advanced. A lagging replica then keeps its name.
			.sorted(Comparator.comparing((ServerInfo entry) -> !Replica.of(entry).hasData())
				.thenComparing((entry) -> !Replica.of(entry).isResponsive())
				.thenComparingLong((entry) -> -Replica.of(entry).offset()))
			.toList();
		Map<String, Replica> replicas = new TreeMap<>();
		for (ServerInfo entry : entries) {
			String address = entry.get("ip").orElse("") + ":" + entry.get("port").orElse("");
			// Replicas behind the same gateway are listed with the same address.
			while (replicas.putIfAbsent(address, Replica.of(entry)) != null) {
				address += "+";
			}
		}
		return new ReplicationInfo(info.get("master_replid").orElse(""), info.number("master_repl_offset").orElse(0),
				replicas, info.number("connected_slaves"));
	}

	/** Return whether the server has said nothing about replicas. */
	boolean isAbsent() {
		return this.reported.isEmpty() && this.replicas.isEmpty();
	}

	/** Return whether the server may have replicas whose state it does not report. */
	boolean hidesReplicas() {
		return isAbsent() || this.reported.orElse(0) > this.replicas.size()
				|| this.replicas.values().stream().anyMatch(Replica::placeholder);
	}

	/**
	 * Return whether the server reports replicas, but the state of none of them.
	 * @param cluster whether to ignore a mere number, which in Redis 8.8 includes the
	 * connections of a slot migration
	 */
	boolean hasOnlyUndescribedReplicas(boolean cluster) {
		return this.replicas.isEmpty() ? !cluster && this.reported.orElse(0) > 0
				: this.replicas.values().stream().allMatch(Replica::placeholder);
	}

	/** Return the addresses of the replicas that meet a condition. */
	Set<String> addresses(Predicate<Replica> condition) {
		Map<String, Replica> matching = new TreeMap<>(this.replicas);
		matching.values().removeIf(condition.negate());
		return matching.keySet();
	}

	/** Return the replicas that have data. */
	Stream<Replica> withData() {
		return this.replicas.values().stream().filter(Replica::hasData);
	}

	/**
	 * One replica, as its master sees it.
	 *
	 * @param online whether the master has sent its snapshot, which it also does for a
	 * client that only reads the stream
	 * @param offset the position that the replica has acknowledged
	 * @param lag the seconds since the master last heard from the replica
	 * @param placeholder whether the entry does not describe a real connection
	 */
	record Replica(boolean online, long offset, long lag, boolean placeholder) {

		/** A replica reports once per second, and the lag is rounded to seconds. */
		private static final int MAX_LAG = 2;

		static Replica of(ServerInfo entry) {
			OptionalLong offset = entry.number("offset");
			return new Replica(entry.get("state").orElse("").equals("online"), offset.orElse(0),
					entry.number("lag").orElse(0), offset.isEmpty() || entry.get("state").isEmpty()
							|| (offset.getAsLong() == 0 && entry.get("ip").orElse("").equals("0.0.0.0")));
		}

		/**
		 * Return whether it has acknowledged something, and could be promoted. Redis
		 * 8.8.0 lists a replica as online while it still loads the snapshot, with offset
		 * 0.
		 */
		boolean hasData() {
			return this.online && this.offset > 0;
		}

		boolean isResponsive() {
			return this.lag <= MAX_LAG;
		}

		/** Return whether it responds, and has acknowledged the given position. */
		boolean hasReached(long position) {
			return hasData() && isResponsive() && this.offset >= position;
		}

	}

}
