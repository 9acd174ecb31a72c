/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Controls a {@link Worker} process, or another process that uses the same line protocol.
 */
final class WorkerProcess implements AutoCloseable {

	static final String DONE = "DONE";

	private final Process process;

	private final BufferedReader responses;

	private final Writer commands;

	WorkerProcess(String contender, Nodes nodes, Duration ttl, String... jvmOptions) {
		this(Worker.class,
				List.of(contender, nodes.ports().stream().map(String::valueOf).collect(Collectors.joining(",")),
						String.valueOf(ttl.toMillis())),
				jvmOptions);
	}

	/**
	 * Start a main class that uses the same line protocol as {@link Worker}.
	 */
	WorkerProcess(Class<?> main, List<String> arguments, String... jvmOptions) {
		List<String> command = jvm(jvmOptions);
		command.add(main.getName());
		command.addAll(arguments);
		try {
			this.process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		this.responses = this.process.inputReader(StandardCharsets.UTF_8);
		this.commands = this.process.outputWriter(StandardCharsets.UTF_8);
		readResponse();
	}

	/**
	 * Return the start of a command that uses the current Java runtime and classpath.
	 */
	static List<String> jvm(String... options) {
		List<String> command = new ArrayList<>();
		command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
		command.addAll(List.of(options));
		command.addAll(List.of("-cp", System.getProperty("java.class.path")));
		return command;
	}

	void send(String command) {
		try {
			this.commands.write(command + "\n");
			this.commands.flush();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Wait for the current command to complete.
	 * @return the lines that the process printed
	 */
	List<String> readResponse() {
		List<String> lines = new ArrayList<>();
		try {
			String line = this.responses.readLine();
			while (!DONE.equals(line)) {
				if (line == null) {
					throw new IllegalStateException("Worker exited unexpectedly. Output: " + lines);
				}
				lines.add(line);
				line = this.responses.readLine();
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return lines;
	}

	@Override
	public void close() {
		this.process.destroyForcibly().onExit().join();
	}

}
