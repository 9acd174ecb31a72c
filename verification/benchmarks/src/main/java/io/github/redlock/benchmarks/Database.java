/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.util.FileSystemUtils;

/**
 * A temporary database server with its default isolation level and durability. Clients
 * connect through a proxy that adds the network delay.
 */
final class Database implements AutoCloseable {

	private static final String USER = System.getProperty("user.name");

	private final Path directory = Files.setPosixFilePermissions(Files.createTempDirectory("redlock-benchmark"),
			PosixFilePermissions.fromString("rwxrwxrwx"));

	private final int port = Nodes.freePort();

	private final DelayProxy proxy = new DelayProxy(this.port, TimeUnit.MICROSECONDS.toNanos(Nodes.DELAY_MICROS));

	private final String url;

	private @Nullable Process process;

	private Database(String url) throws IOException {
		this.url = url.replace("ADDRESS", Nodes.HOST + ":" + this.proxy.port());
		Runtime.getRuntime().addShutdownHook(new Thread(this::close));
	}

	static Database postgresql() throws IOException, InterruptedException {
		Stream<String> debian = Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
			.flatMap(Arrays::stream)
			.map((version) -> version + "/bin");
		Path bin = find("initdb", "benchmarks.postgresql", "Install PostgreSQL",
				Stream.concat(Stream.of(System.getenv("PATH").split(File.pathSeparator)), debian))
			.getParent();
		// PostgreSQL does not run as root.
		List<String> user = USER.equals("root")
				? List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups") : List.of();
		Database database = new Database("jdbc:postgresql://ADDRESS/postgres?user=postgres");
		database.start(user, bin + "/initdb", "-D", "data", "-U", "postgres", "-A", "trust", "--no-locale").waitFor();
		return database.await(database.start(user, bin + "/postgres", "-D", "data", "-h", Nodes.HOST, "-p",
				String.valueOf(database.port), "-k", ""));
	}

	static Database mysql() throws IOException, InterruptedException {
		Path mysqld = find("mysqld", "benchmarks.mysql", "Run scripts/servers.sh", Stream.empty());
		Database database = new Database(
				"jdbc:mysql://ADDRESS/benchmark?user=root&sslMode=DISABLED&createDatabaseIfNotExist=true");
		List<String> server = List.of(mysqld.toString(), "--no-defaults", "--user=" + USER,
				"--datadir=" + database.directory.resolve("data"));
		database.start(server, "--initialize-insecure").waitFor();
		return database.await(database.start(server, "--bind-address=" + Nodes.HOST, "--port=" + database.port,
				"--socket=" + database.directory.resolve("socket"), "--mysqlx=off"));
	}

	private static Path find(String program, String property, String fix, Stream<String> defaults) {
		String configured = System.getProperty(property, "");
		return (configured.isEmpty() ? defaults : Stream.of(configured))
			.map((directory) -> Path.of(directory, program).toAbsolutePath())
			.filter(Files::isExecutable)
			.findFirst()
			.orElseThrow(() -> new IllegalStateException(
					"Cannot find %s. %s, or set '%s' (now '%s') to the directory that contains %1$s".formatted(program,
							fix, property, configured)));
	}

	private Process start(List<String> prefix, String... arguments) throws IOException {
		List<String> command = new ArrayList<>(prefix);
		command.addAll(List.of(arguments));
		this.process = new ProcessBuilder(command).directory(this.directory.toFile())
			.redirectErrorStream(true)
			.redirectOutput(ProcessBuilder.Redirect.appendTo(this.directory.resolve("log").toFile()))
			.start();
		return this.process;
	}

	private Database await(Process server) throws IOException, InterruptedException {
		long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
		while (true) {
			try {
				DriverManager.getConnection(this.url).close();
				return this;
			}
			catch (SQLException ex) {
				if (server.waitFor(200, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
					String log = Files.readString(this.directory.resolve("log"));
					close();
					throw new IllegalStateException("The database did not start. Its log is:\n" + log, ex);
				}
			}
		}
	}

	String url() {
		return this.url;
	}

	long roundTrips() {
		return this.proxy.roundTrips();
	}

	@Override
	public void close() {
		if (this.process != null) {
			this.process.destroy();
			this.process.onExit().join();
		}
		this.proxy.close();
		FileSystemUtils.deleteRecursively(this.directory.toFile());
	}

}
