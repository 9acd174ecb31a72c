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

	private final int port = RedisServer.freePort();

	private final Path directory;

	private final Process process;

	public RedisSentinel() {
		try (Jedis replica = this.second.connect()) {
			await().until(() -> replica.info("replication").contains("master_link_status:up"));
		}
		try {
			this.directory = Files.createTempDirectory("redlock-sentinel");
			Path configuration = Files.writeString(this.directory.resolve("sentinel.conf"), """
					port %d
					bind 127.0.0.1
					dir %s
					sentinel monitor %s 127.0.0.1 %d 1
					sentinel auth-user %s administrator
					sentinel auth-pass %s administrator
					sentinel down-after-milliseconds %s 500
					sentinel failover-timeout %s 3000
					""".formatted(this.port, this.directory, MASTER, this.first.port(), MASTER, MASTER, MASTER,
					MASTER));
			this.process = new ProcessBuilder(RedisServer.executable().toString(), configuration.toString(),
					"--sentinel")
				.redirectErrorStream(true)
				.redirectOutput(this.directory.resolve("log").toFile())
				.start();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		Runtime.getRuntime().addShutdownHook(new Thread(this.process::destroyForcibly));
		// Allow a long timeout. If Sentinel does not find a connected replica at its
		// first check, it waits 10 seconds before checking again.
		await().atMost(Duration.ofSeconds(30)).ignoreExceptions().until(this::hasDiscoveredReplica);
	}

	private boolean hasDiscoveredReplica() {
		try (Jedis jedis = new Jedis("127.0.0.1", this.port)) {
			return jedis.sentinelReplicas(MASTER)
				.stream()
				.anyMatch((replica) -> "ok".equals(replica.get("master-link-status")));
		}
	}

	/** Return the port of the Sentinel process. */
	public int port() {
		return this.port;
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
		this.process.destroyForcibly();
		this.first.close();
		this.second.close();
		try (var files = Files.walk(this.directory)) {
			files.sorted(java.util.Comparator.reverseOrder()).map(Path::toFile).forEach(java.io.File::delete);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Start a planned failover to the replica. The initial master keeps running. */
	public void failOver() {
		try (Jedis jedis = new Jedis("127.0.0.1", this.port)) {
			jedis.sentinelFailover(MASTER);
		}
	}

	/** Wait until Sentinel reports that the initial replica has become the master. */
	public void awaitPromotion() {
		try (Jedis jedis = new Jedis("127.0.0.1", this.port)) {
			await().atMost(Duration.ofSeconds(30))
				.until(() -> jedis.sentinelGetMasterAddrByName(MASTER).contains(String.valueOf(this.second.port())));
		}
	}

}
