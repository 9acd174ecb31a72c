/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.embedded;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;

import org.springframework.util.FileSystemUtils;

/**
 * A Redis server that runs as a child process and can be paused, killed, restarted, or
 * flushed to simulate failures. The server uses AOF persistence, so its keys survive a
 * restart.
 * <p>
 * This class is thread-safe.
 */
public final class RedisProcess {

	private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

	private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

	private static final int POLL_MILLIS = 10;

	private static final int FLUSH_TIMEOUT_MILLIS = 2000;

	private static final String HOST = "127.0.0.1";

	private static final Path SETSID = Path.of("/usr/bin/setsid");

	/**
	 * A script that runs its arguments, and kills its process group when its input is
	 * closed. No server is therefore left behind if the application is killed.
	 */
	private static final String RUN_UNTIL_INPUT_CLOSES = "exec 3<&0; (read line <&3; kill -KILL 0) & exec \"$0\" \"$@\"";

	private final File executable;

	private final String name;

	private final int port;

	private final Path directory;

	private volatile @Nullable Process process;

	private volatile boolean paused;

	RedisProcess(File executable, String name, int port) {
		this.executable = executable;
		this.name = name;
		this.port = port;
		try {
			this.directory = Files.createTempDirectory("redlock-sample-" + port + "-");
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Failed to create a data directory for Redis on port " + port, ex);
		}
	}

	public int port() {
		return this.port;
	}

	/**
	 * Return the node name of this server.
	 */
	public String name() {
		return this.name;
	}

	/**
	 * Return the current state without blocking, even while the server is starting.
	 */
	public State state() {
		Process current = this.process;
		if (current == null || !current.isAlive()) {
			return State.STOPPED;
		}
		return this.paused ? State.PAUSED : State.RUNNING;
	}

	/**
	 * Start the server and wait until it accepts connections.
	 * @throws IllegalStateException if the server is already running or fails to start
	 */
	public synchronized void start() {
		if (state() != State.STOPPED) {
			throw new IllegalStateException("Redis server " + name() + " is already running");
		}
		Path log = this.directory.resolve("redis.log");
		try {
			Process started = new ProcessBuilder(command()).redirectErrorStream(true)
				.redirectOutput(log.toFile())
				.start();
			this.process = started;
			this.paused = false;
			awaitReady(started, log);
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Failed to start Redis server " + name(), ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException("Interrupted while starting Redis server " + name(), ex);
		}
	}

	/**
	 * Return the command that starts the server. Ctrl-C signals the terminal's whole
	 * process group, which would stop the servers before the application has released its
	 * locks. If the system has {@code setsid}, the server therefore gets its own group.
	 */
	private List<String> command() {
		List<String> command = new ArrayList<>();
		if (Files.isExecutable(SETSID)) {
			command.addAll(List.of(SETSID.toString(), "sh", "-c", RUN_UNTIL_INPUT_CLOSES));
		}
		// The demo kills only processes. With the default of appendfsync, Redis delays
		// its writes while the disk is syncing, and would lose them.
		command.addAll(List.of(this.executable.getAbsolutePath(), "--bind", HOST, "--port", String.valueOf(this.port),
				"--dir", this.directory.toString(), "--save", "", "--appendonly", "yes", "--appendfsync", "no"));
		return command;
	}

	private void awaitReady(Process started, Path log) throws IOException, InterruptedException {
		long start = System.nanoTime();
		while (!Files.readString(log).contains("Ready to accept connections")) {
			if (!started.isAlive() || System.nanoTime() - start > START_TIMEOUT.toNanos()) {
				started.destroyForcibly();
				throw new IllegalStateException("Failed to start Redis server " + name()
						+ ". If the port is in use, free it or change it in 'redlock.nodes'. Server output: "
						+ Files.readString(log).strip());
			}
			Thread.sleep(POLL_MILLIS);
		}
	}

	/**
	 * Terminate the server immediately to simulate a crash.
	 */
	public synchronized void kill() {
		Process target = this.process;
		if (target == null) {
			return;
		}
		try {
			target.destroyForcibly().waitFor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * Kill the server and start it again with its persisted keys.
	 */
	public synchronized void restart() {
		kill();
		start();
	}

	/**
	 * Suspend the server process. Connections remain open, but requests receive no
	 * response.
	 * @throws IllegalStateException if the server is not running
	 */
	public synchronized void pause() {
		requireState(State.RUNNING, "pause");
		signal("STOP");
		this.paused = true;
	}

	/**
	 * Resume a paused server.
	 * @throws IllegalStateException if the server is not paused
	 */
	public synchronized void resume() {
		requireState(State.PAUSED, "resume");
		signal("CONT");
		this.paused = false;
	}

	/**
	 * Delete all keys to simulate data loss.
	 * @throws IllegalStateException if the server is not running
	 */
	public synchronized void flush() {
		requireState(State.RUNNING, "flush");
		try (Jedis jedis = new Jedis(HOST, this.port, FLUSH_TIMEOUT_MILLIS)) {
			jedis.flushAll();
		}
	}

	private void requireState(State expected, String action) {
		State state = state();
		if (state != expected) {
			throw new IllegalStateException("Cannot " + action + " Redis server " + name() + " because it is "
					+ state.name().toLowerCase(Locale.ROOT));
		}
	}

	private void signal(String signal) {
		Process target = this.process;
		if (target == null) {
			return;
		}
		try {
			// Minimal systems have kill only as a command of the shell
			int code = new ProcessBuilder("sh", "-c", "kill -" + signal + " " + target.pid()).start().waitFor();
			if (code != 0) {
				throw new IllegalStateException(
						"kill -" + signal + " " + target.pid() + " failed with exit code " + code);
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Failed to run the 'kill' command", ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException("Interrupted while signaling Redis server " + name(), ex);
		}
	}

	void close() {
		kill();
		try {
			FileSystemUtils.deleteRecursively(this.directory);
		}
		catch (IOException ex) {
			// Ignore: the operating system cleans up the temporary directory
		}
	}

	/**
	 * The state of the server process.
	 */
	public enum State {

		/**
		 * The process is running and responds to requests.
		 */
		RUNNING,

		/**
		 * The process is suspended.
		 */
		PAUSED,

		/**
		 * The process has not been started or has terminated.
		 */
		STOPPED

	}

}
