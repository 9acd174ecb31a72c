/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.time.Duration;

import redis.clients.jedis.Jedis;

import static org.awaitility.Awaitility.await;

/** A replica whose replication link can be interrupted without the master noticing. */
public final class RedisReplica implements AutoCloseable {

	private final TcpProxy link;

	private final RedisServer server;

	/** Start a replica, and wait until the master has received its acknowledgment. */
	public RedisReplica(RedisServer master) {
		this.link = new TcpProxy(master.port());
		this.server = new RedisServer();
		follow(master, this.link.port(), this.server);
	}

	/**
	 * Make a server replicate a master, and wait until it acknowledges writes.
	 * @param port the port of the master, or of a proxy in front of it
	 */
	public static void follow(RedisServer master, int port, RedisServer replica) {
		try (Jedis source = master.connect(); Jedis target = replica.connect()) {
			source.configSet("repl-diskless-sync-delay", "0");
			int connected = (int) source.info("replication")
				.lines()
				.filter((line) -> line.matches("slave\\d+:.*"))
				.count();
			int others = (int) source.waitReplicas(connected, 2000);
			target.replicaof("127.0.0.1", port);
			await().atMost(Duration.ofSeconds(30)).until(() -> {
				if (!source.info("replication").contains("repl_backlog_active:1")) {
					// Until the first replica connects, a write leaves the offset at 0,
					// and WAIT would count a replica that has acknowledged nothing.
					return false;
				}
				// The hash tag selects the second shard of a RedisCluster.
				source.set("{a}replication-check", "");
				source.del("{a}replication-check");
				return source.waitReplicas(others + 1, 100) > others;
			});
		}
	}

	public RedisServer server() {
		return this.server;
	}

	/** Delay the replication traffic in each direction. */
	public void delay(Duration oneWay) {
		this.link.delay(oneWay);
	}

	/** Silently drop all further replication traffic. */
	public void stall() {
		this.link.blackHole(true);
	}

	/** Wait until a client can tell a server from one that has just restarted. */
	public static void awaitUptime(RedisServer server) {
		try (Jedis jedis = server.connect()) {
			await().until(() -> !jedis.info("server").matches("(?s).*uptime_in_seconds:[0-3]\\s.*"));
		}
	}

	/** Make this replica a master. The former master keeps accepting writes. */
	public void promote() {
		try (Jedis jedis = this.server.connect()) {
			jedis.replicaofNoOne();
		}
	}

	@Override
	public void close() {
		this.server.close();
		this.link.close();
	}

}
