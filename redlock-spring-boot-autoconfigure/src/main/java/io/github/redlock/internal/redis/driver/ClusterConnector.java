/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import io.github.redlock.internal.redis.script.QueryCall;
import org.jspecify.annotations.Nullable;

/**
 * Reads the topology of a Redis Cluster, and connects to its servers. The servers of the
 * latest topology are asked before the configured seeds, which may have left the cluster.
 * Thread-safe.
 *
 * @see <a href="https://redis.io/docs/latest/commands/cluster-slots/">CLUSTER SLOTS</a>
 */
public final class ClusterConnector {

	private final NodeConnector connector;

	/**
	 * The masters and replicas in the latest topology, each with the host name that it
	 * announces in addition to its address, or an empty string.
	 */
	private volatile Map<Address, String> members = Map.of();

	public ClusterConnector(NodeConnector connector) {
		this.connector = connector;
	}

	public String node() {
		return this.connector.node();
	}

	/**
	 * Return the hash slots of each master that serves any. This method blocks.
	 * @param healthy the servers to ask first
	 * @param failed the servers to ask last
	 */
	public Map<Address, BitSet> readTopology(List<Address> healthy, List<Address> failed) {
		return this.connector.withSettings((settings) -> {
			Stream<Address> candidates = Stream.concat(shuffled(healthy), candidates(settings))
				.sorted(Comparator.comparing(failed::contains));
			return NodeConnector.tryEach(candidates, (address) -> {
				try (DriverConnection connection = open(settings, address, Purpose.DISCOVERY)) {
					return parse(connection.query("CLUSTER", "SLOTS"), address);
				}
			});
		});
	}

	private Stream<Address> candidates(ConnectionSource settings) {
		return Stream.concat(shuffled(this.members.keySet()), seeds(settings));
	}

	private static Stream<Address> seeds(ConnectionSource settings) {
		return Objects.requireNonNull(settings.cluster()).getClusterNodes().stream().map(Address::of);
	}

	/** Vary the order, so that a server with an outdated view is not asked every time. */
	private static Stream<Address> shuffled(Collection<Address> addresses) {
		List<Address> copy = new ArrayList<>(addresses);
		Collections.shuffle(copy);
		return copy.stream();
	}

	/** Parse ranges of the form {@code [first slot, last slot, master, replica...]}. */
	private Map<Address, BitSet> parse(@Nullable Object reply, Address source) {
		if (!(reply instanceof List<?> ranges) || ranges.isEmpty()) {
			throw new IllegalStateException(
					"Server " + source + " does not belong to a cluster with assigned hash slots");
		}
		Map<Address, BitSet> masters = new HashMap<>();
		Map<Address, String> found = new HashMap<>();
		for (Object each : ranges) {
			List<?> range = (List<?>) each;
			masters.computeIfAbsent(addressOf((List<?>) range.get(2), source), (master) -> new BitSet())
				.set(number(range.get(0)), number(range.get(1)) + 1);
			for (Object server : range.subList(2, range.size())) {
				found.put(addressOf((List<?>) server, source), hostNameOf((List<?>) server));
			}
		}
		this.members = found;
		return masters;
	}

	/**
	 * Read the metadata of a server, which Redis 7.0 has added. Depending on the driver
	 * and the protocol, it is a list of either entries or alternating keys and values.
	 */
	private static String hostNameOf(List<?> server) {
		List<String> metadata = ((server.size() > 3) ? (List<?>) server.get(3) : List.of()).stream()
			.flatMap((field) -> (field instanceof Map.Entry<?, ?> entry) ? Stream.of(entry.getKey(), entry.getValue())
					: Stream.of(field))
			.map(QueryCall::text)
			.toList();
		int key = metadata.indexOf("hostname");
		return (key >= 0) ? metadata.get(key + 1) : "";
	}

	/** A server omits the host if the client must keep using the same one. */
	private static Address addressOf(List<?> server, Address source) {
		String host = (server.get(0) != null) ? QueryCall.text(server.get(0)) : "";
		return new Address(host.isEmpty() ? source.host() : host, number(server.get(1)));
	}

	private static int number(Object field) {
		return ((Number) field).intValue();
	}

	/** Open a connection to one shard, with the cluster's current settings. */
	public DriverConnection openShard(Address address) {
		return this.connector.withSettings((settings) -> open(settings, address, Purpose.SCRIPTS));
	}

	/** Connect to any server, because a cluster delivers each message to all of them. */
	public DriverConnection openForSubscription() {
		return this.connector.withSettings((settings) -> NodeConnector.tryEach(candidates(settings),
				(address) -> open(settings, address, Purpose.SUBSCRIPTION)));
	}

	private DriverConnection open(ConnectionSource settings, Address address, Purpose purpose) {
		Stream<String> names = Stream.concat(Stream.of(this.members.getOrDefault(address, "")),
				seeds(settings).map(Address::host));
		return this.connector.openServer(settings, address, names, purpose);
	}

}
