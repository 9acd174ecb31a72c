/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.MigrateParams;

import static org.awaitility.Awaitility.await;

/**
 * A Redis Cluster of three servers: two masters that each own half of the slots, and a
 * replica of the second master.
 */
public final class RedisCluster implements AutoCloseable {

	private static final int SLOTS = 16_384;

	private final Path directory;

	private final List<RedisServer> servers = new ArrayList<>();

	private final List<String> arguments;

	/** Start servers with additional arguments. */
	public RedisCluster(String... arguments) {
		this.arguments = List.of(arguments);
		try {
			this.directory = Files.createTempDirectory("redlock-cluster");
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		for (int i = 0; i < 3; i++) {
			addServer();
		}

		assign(0, 0, SLOTS / 2 - 1);
		assign(1, SLOTS / 2, SLOTS - 1);
		for (int i = 1; i < 3; i++) {
			try (Jedis jedis = server(i).connect()) {
				jedis.clusterMeet("127.0.0.1", server(0).port());
			}
		}
		await().ignoreExceptions().until(this::isComplete);
		try (Jedis master = server(1).connect(); Jedis replica = server(2).connect()) {
			String id = master.clusterMyId();
			await().ignoreExceptions().until(() -> replica.clusterNodes().contains(id));
			replica.clusterReplicate(id);
			await().until(() -> replica.info("replication").contains("master_link_status:up"));
		}
		await().atMost(Duration.ofSeconds(30)).ignoreExceptions().until(() -> isComplete() && isReplicaKnown());
		awaitReplication();
	}

	/**
	 * Wait until the replica has all writes of its master. Directly after its link is up,
	 * it can receive nothing for a second, and a failover would then pause locking.
	 */
	public void awaitReplication() {
		try (Jedis master = server(1).connect()) {
			master.set("{a}replicated", "");
			master.del("{a}replicated");
			await().pollDelay(Duration.ZERO).until(() -> master.waitReplicas(1, 100) > 0);
		}
	}

	private boolean isReplicaKnown() {
		return this.servers.stream().allMatch((server) -> {
			try (Jedis jedis = server.connect()) {
				return jedis.clusterNodes().contains("slave");
			}
		});
	}

	private RedisServer addServer() {
		List<String> all = new ArrayList<>(List.of("--cluster-enabled", "yes", "--cluster-node-timeout", "1000",
				"--cluster-require-full-coverage", "no", "--repl-diskless-sync-delay", "0", "--dir",
				this.directory.toString(), "--cluster-config-file", "nodes-" + this.servers.size() + ".conf"));
		all.addAll(this.arguments);
		RedisServer server = new RedisServer(all.toArray(String[]::new));
		this.servers.add(server);
		return server;
	}

	/** Add a master without slots, which becomes server 3. */
	public RedisServer addShard() {
		RedisServer added = addServer();
		try (Jedis jedis = added.connect()) {
			jedis.configSet("cluster-node-timeout", "15000");
			jedis.clusterMeet("127.0.0.1", server(0).port());
		}
		await().ignoreExceptions().until(this::isComplete);
		return added;
	}

	private void assign(int index, int first, int last) {
		try (Jedis jedis = server(index).connect()) {
			jedis.clusterAddSlots(IntStream.rangeClosed(first, last).toArray());
		}
	}

	private boolean isComplete() {
		return this.servers.stream().allMatch((server) -> {
			try (Jedis jedis = server.connect()) {
				String info = jedis.clusterInfo();
				return info.contains("cluster_state:ok") && !jedis.clusterNodes().contains("handshake")
						&& info.contains("cluster_known_nodes:" + this.servers.size())
						&& info.contains("cluster_slots_assigned:" + SLOTS);
			}
		});
	}

	/**
	 * Return the server with the given index. Servers 0 and 1 are the masters, and server
	 * 2 is the replica of server 1.
	 */
	public RedisServer server(int index) {
		return this.servers.get(index);
	}

	/** Force a failover from the second master to its replica. */
	public void takeOver() {
		try (Jedis replica = server(2).connect()) {
			replica.clusterFailover(redis.clients.jedis.args.ClusterFailoverOption.TAKEOVER);
		}
	}

	/**
	 * Migrate a slot and its keys from the first master to the second master.
	 * @param between an action that runs before the keys are migrated and again before
	 * the slot is reassigned
	 */
	public void migrateSlot(int slot, Runnable between) {
		migrateSlot(slot, server(0), server(1), between);
	}

	public void migrateSlot(int slot, RedisServer source, RedisServer target, Runnable between) {
		try (Jedis first = source.connect(); Jedis second = target.connect()) {
			second.clusterSetSlotImporting(slot, first.clusterMyId());
			first.clusterSetSlotMigrating(slot, second.clusterMyId());
			between.run();
			MigrateParams asAdministrator = MigrateParams.migrateParams()
				.auth2(RedisServer.ADMINISTRATOR, RedisServer.ADMINISTRATOR);
			for (String key : first.clusterGetKeysInSlot(slot, 1000)) {
				first.migrate("127.0.0.1", target.port(), 5000, asAdministrator, key);
			}
			between.run();
			second.clusterSetSlotNode(slot, second.clusterMyId());
			try {
				first.clusterSetSlotNode(slot, second.clusterMyId());
			}
			catch (JedisDataException ex) {
				// A master that has just lost its last slot may already be a replica.
				if (!first.info("replication").contains("role:slave")) {
					throw ex;
				}
			}
		}
	}

	/** Give all slots of the first master to the second master, and stop the first. */
	public void removeFirstShard() {
		try (Jedis first = server(0).connect();
				Jedis second = server(1).connect();
				Jedis replica = server(2).connect()) {
			String id = first.clusterMyId();
			server(0).kill();
			second.clusterForget(id);
			replica.clusterForget(id);
		}
		assign(1, 0, SLOTS / 2 - 1);
	}

	@Override
	public void close() {
		this.servers.forEach(RedisServer::close);
		try (var files = Files.walk(this.directory)) {
			files.sorted(java.util.Comparator.reverseOrder()).map(Path::toFile).forEach(java.io.File::delete);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
