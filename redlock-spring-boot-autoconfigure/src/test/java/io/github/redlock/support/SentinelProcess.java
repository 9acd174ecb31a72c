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

import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

import org.springframework.util.FileSystemUtils;

import static org.awaitility.Awaitility.await;

/** A real Sentinel process that monitors one master. */
public final class SentinelProcess implements AutoCloseable {

	/** More Sentinels than any test starts, so that no failover begins by itself. */
	private static final int UNREACHABLE_QUORUM = 9;

	private final int port = RedisServer.freePort();

	private final Path directory;

	private final Process process;

	/**
	 * Start a Sentinel that keeps naming the server on the given port.
	 * @param arguments further command line arguments
	 */
	public SentinelProcess(int master, String... arguments) {
		this(master, UNREACHABLE_QUORUM, arguments);
	}

	SentinelProcess(int master, int quorum, String... arguments) {
		try {
			this.directory = Files.createTempDirectory("redlock-sentinel");
			Path configuration = Files.writeString(this.directory.resolve("sentinel.conf"), """
					port %1$d
					bind 127.0.0.1
					dir %2$s
					sentinel monitor %3$s 127.0.0.1 %4$d %5$d
					sentinel auth-user %3$s administrator
					sentinel auth-pass %3$s administrator
					sentinel down-after-milliseconds %3$s 500
					sentinel failover-timeout %3$s 3000
					""".formatted(this.port, this.directory, RedisSentinel.MASTER, master, quorum));
			List<String> command = new ArrayList<>(
					List.of(RedisServer.executable().toString(), configuration.toString(), "--sentinel"));
			command.addAll(List.of(arguments));
			this.process = new ProcessBuilder(command).redirectErrorStream(true)
				.redirectOutput(this.directory.resolve("log").toFile())
				.start();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		Runtime.getRuntime().addShutdownHook(new Thread(this.process::destroyForcibly));
		await().pollInterval(Duration.ofMillis(10)).ignoreExceptions().untilAsserted(() -> {
			try (Jedis jedis = connect()) {
				jedis.ping();
			}
		});
	}

	public int port() {
		return this.port;
	}

	public Jedis connect() {
		return new Jedis("127.0.0.1", this.port);
	}

	/**
	 * Name the server on another port as the master, without reconfiguring any server.
	 */
	public void name(int master) {
		try (Jedis jedis = connect()) {
			// Send the commands together, so that no one sees the states in between.
			for (String command : List.of("REMOVE %s", "MONITOR %s 127.0.0.1 " + master + " " + UNREACHABLE_QUORUM,
					"SET %s auth-user administrator auth-pass administrator")) {
				jedis.getConnection()
					.sendCommand(Protocol.Command.SENTINEL, command.formatted(RedisSentinel.MASTER).split(" "));
			}
			jedis.getConnection().getMany(3);
		}
	}

	@Override
	public void close() {
		this.process.destroyForcibly().onExit().join();
		FileSystemUtils.deleteRecursively(this.directory.toFile());
	}

}
