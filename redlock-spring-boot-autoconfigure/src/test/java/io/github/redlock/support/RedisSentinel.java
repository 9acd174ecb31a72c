/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.time.Duration;

import redis.clients.jedis.Jedis;

import static org.awaitility.Awaitility.await;

/**
 * A Redis Sentinel deployment that consists of a master, a replica and one Sentinel
 * process. Sentinel promotes the replica if the master stops responding.
 */
public final class RedisSentinel implements AutoCloseable {

	public static final String MASTER = "lockmaster";

	private final RedisServer first = new RedisServer("--repl-diskless-sync-delay", "0");

	private final RedisServer second = new RedisServer("--replicaof", "127.0.0.1", String.valueOf(this.first.port()));

	private final SentinelProcess sentinel;

	public RedisSentinel() {
		try (Jedis replica = this.second.connect()) {
			await().until(() -> replica.info("replication").contains("master_link_status:up"));
		}
		this.sentinel = new SentinelProcess(this.first.port(), 1);
		// Allow a long timeout. If Sentinel does not find a connected replica at its
		// first check, it waits 10 seconds before checking again.
		await().atMost(Duration.ofSeconds(30)).ignoreExceptions().until(this::hasDiscoveredReplica);
		RedisReplica.awaitUptime(this.second);
	}

	private boolean hasDiscoveredReplica() {
		try (Jedis jedis = this.sentinel.connect()) {
			return jedis.sentinelReplicas(MASTER)
				.stream()
				.anyMatch((replica) -> "ok".equals(replica.get("master-link-status")));
		}
	}

	/** Return the port of the Sentinel process. */
	public int port() {
		return this.sentinel.port();
	}

	/** Return the initial master. */
	public RedisServer first() {
		return this.first;
	}

	/** Return the initial replica. */
	public RedisServer second() {
		return this.second;
	}

	@Override
	public void close() {
		this.sentinel.close();
		this.first.close();
		this.second.close();
	}

	/** Start a planned failover to the replica. The initial master keeps running. */
	public void failOver() {
		try (Jedis jedis = this.sentinel.connect()) {
			jedis.sentinelFailover(MASTER);
		}
	}

	/** Wait until Sentinel reports that the initial replica has become the master. */
	public void awaitPromotion() {
		try (Jedis jedis = this.sentinel.connect()) {
			await().atMost(Duration.ofSeconds(30))
				.until(() -> jedis.sentinelGetMasterAddrByName(MASTER).contains(String.valueOf(this.second.port())));
		}
	}

}
