/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.topology;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import io.github.redlock.internal.redis.script.QueryCall;
import org.slf4j.Logger;

import org.springframework.util.StringUtils;

/**
 * Reads the topology of a Redis Cluster, and connects to its servers. The servers of the
 * latest topology are asked before the configured seeds, which may have left the cluster.
 * <p>
 * A server of another cluster can take over an address, and would grant every lock a
 * second time. A server is therefore used only if it knows a node ID of the latest
 * topology, or if IDs are not available. Another cluster at a seed is accepted if no
 * known server responds, because the cluster may have been rebuilt. Thread-safe.
 *
 * @see <a href="https://redis.io/docs/latest/commands/cluster-slots/">CLUSTER SLOTS</a>
 */
public final class ClusterConnector {

	private static final Logger logger = BackgroundLogger.of(ClusterConnector.class);

	private final NodeConnector connector;

	/**
	 * The masters and replicas in the latest topology, each with the host name that it
	 * announces in addition to its address, or an empty string.
	 */
	private volatile Map<Address, String> members = Map.of();

	/** The node IDs in the latest topology that had any. */
	private volatile Set<String> knownIds = Set.of();

	/** The latest known node ID at each address. */
	private final Map<Address, String> nodeIds = new ConcurrentHashMap<>();

	public ClusterConnector(NodeConnector connector) {
		this.connector = connector;
	}

	public String node() {
		return this.connector.node();
	}

	/** Return the node ID of the server at an address, if it is known. */
	public Optional<String> idOf(Address address) {
		return Optional.ofNullable(this.nodeIds.get(address));
	}

	/**
	 * Return the hash slots of each master that serves any. This method blocks.
	 * @param healthy the servers to ask first
	 * @param failed the servers to ask last
	 * @param onReplacement called before the servers of another cluster are accepted
	 */
	public Map<Address, BitSet> readTopology(List<Address> healthy, List<Address> failed, Runnable onReplacement) {
		return this.connector.withSettings((settings) -> {
			Stream<Address> candidates = Stream.concat(shuffled(healthy), candidates(settings))
				.sorted(Comparator.comparing(failed::contains));
			Map<Address, List<?>> otherClusters = new HashMap<>();
			try {
				return NodeConnector.tryEach(candidates, (address) -> {
					try (DriverConnection connection = open(settings, address, Purpose.DISCOVERY)) {
						List<?> ranges = readRanges(connection);
						if (!isSameCluster(ranges, connection)) {
							otherClusters.put(address, ranges);
							throw otherCluster(address);
						}
						return parse(ranges, address);
					}
				});
			}
			catch (RuntimeException ex) {
				Address seed = seeds(settings).filter(otherClusters::containsKey).findFirst().orElseThrow(() -> ex);
				logger.warn("Redis node {} now uses a different cluster at {}, because no known server responds."
						+ " It is treated like a server that has lost its data. Unless the cluster was rebuilt, stop all"
						+ " instances, correct the address, and then start them again", node(), seed);
				onReplacement.run();
				return parse(Objects.requireNonNull(otherClusters.get(seed)), seed);
			}
		});
	}

	private static List<?> readRanges(DriverConnection connection) {
		return (connection.query("CLUSTER", "SLOTS") instanceof List<?> ranges) ? ranges : List.of();
	}

	private boolean isSameCluster(List<?> ranges, DriverConnection connection) {
		Set<String> known = this.knownIds;
		Set<String> ids = idsOf(ranges);
		return known.isEmpty() || ids.isEmpty() || !Collections.disjoint(known, ids) || listsAny(connection, known);
	}

	/**
	 * Search all members of a server's cluster. The slot ranges omit a master that has
	 * failed over or has given away its slots, which may be the only known server.
	 */
	private static boolean listsAny(DriverConnection connection, Set<String> ids) {
		try {
			Object reply = connection.query("CLUSTER", "NODES");
			// Lettuce wraps the text in a list.
			String nodes = QueryCall.text((reply instanceof List<?> list) ? list.get(0) : reply);
			return ids.stream().anyMatch(nodes::contains);
		}
		catch (RuntimeException ex) {
			logger.debug("Failed to list the members of a cluster", ex);
			return false;
		}
	}

	/**
	 * Return the IDs of the servers, each of which has the form {@code [host, port, ID]}.
	 */
	private static Set<String> idsOf(List<?> ranges) {
		return servers(ranges).flatMap((server) -> readId(server).stream()).collect(Collectors.toSet());
	}

	private static void forEachId(List<?> ranges, Address source, BiConsumer<Address, String> action) {
		servers(ranges)
			.forEach((server) -> readId(server).ifPresent((id) -> action.accept(addressOf(server, source), id)));
	}

	private static Stream<List<?>> servers(List<?> ranges) {
		return ranges.stream().flatMap((range) -> ((List<?>) range).stream().skip(2)).map((server) -> (List<?>) server);
	}

	private static Optional<String> readId(List<?> server) {
		return server.stream().skip(2).limit(1).map(QueryCall::text).filter(StringUtils::hasText).findFirst();
	}

	private static ConnectionFailure otherCluster(Address address) {
		return new ConnectionFailure("server " + address
				+ " now belongs to another cluster; stop that server, and restart the shard's own server with"
				+ " its data, or promote a replica with CLUSTER FAILOVER FORCE", null);
	}

	private Stream<Address> candidates(ConnectionSource settings) {
		return Stream.concat(shuffled(this.members.keySet()), seeds(settings));
	}

	private static Stream<Address> seeds(ConnectionSource settings) {
		return Objects.requireNonNull(settings.cluster()).seeds().stream();
	}

	/** Vary the order, so that a server with an outdated view is not asked every time. */
	private static Stream<Address> shuffled(Collection<Address> addresses) {
		List<Address> copy = new ArrayList<>(addresses);
		Collections.shuffle(copy);
		return copy.stream();
	}

	/** Parse ranges of the form {@code [first slot, last slot, master, replica...]}. */
	private Map<Address, BitSet> parse(List<?> ranges, Address source) {
		if (ranges.isEmpty()) {
			throw new IllegalStateException(
					"Server " + source + " does not belong to a cluster with assigned hash slots");
		}
		Map<Address, BitSet> masters = new HashMap<>();
		Map<Address, String> found = new HashMap<>();
		for (Object each : ranges) {
			List<?> range = (List<?>) each;
			masters.computeIfAbsent(addressOf((List<?>) range.get(2), source), (_) -> new BitSet())
				.set(number(range.get(0)), number(range.get(1)) + 1);
			for (Object server : range.subList(2, range.size())) {
				found.put(addressOf((List<?>) server, source), hostNameOf((List<?>) server));
			}
		}
		this.members = found;
		forEachId(ranges, source, this.nodeIds::put);
		Set<String> ids = idsOf(ranges);
		if (!ids.isEmpty()) {
			this.knownIds = ids;
		}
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
		DriverConnection shard = this.connector.withSettings((settings) -> open(settings, address, Purpose.SCRIPTS));
		try {
			List<?> ranges = readRanges(shard);
			if (!isSameCluster(ranges, shard)) {
				throw otherCluster(address);
			}
			// A redirect can name a server before the topology does.
			forEachId(ranges, address, this.nodeIds::putIfAbsent);
			// A server without slots can still join another cluster.
			boolean withoutSlots = ranges.isEmpty();
			shard.watchWith(() -> withoutSlots);
			return shard;
		}
		catch (RuntimeException | Error ex) {
			shard.close();
			throw ex;
		}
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
