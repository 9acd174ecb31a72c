/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

import static org.awaitility.Awaitility.await;

/**
 * An empty database with its default isolation level. PostgreSQL, MySQL and MariaDB run
 * as child processes, if they are {@linkplain Programs installed}.
 */
public final class DatabaseServer implements AutoCloseable {

	public static final String USER = "sa";

	private final String url;

	private final Runnable stop;

	private DatabaseServer(String url, Runnable stop) {
		this.url = url;
		this.stop = stop;
	}

	public static DatabaseServer h2() {
		String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=30000";
		return new DatabaseServer(url, () -> jdbc(url).execute("SHUTDOWN"));
	}

	public static DatabaseServer postgresql() {
		Path bin = find("initdb").getParent();
		Path directory = directory();
		int port = RedisServer.freePort();
		// PostgreSQL does not run as root.
		List<String> user = "root".equals(System.getProperty("user.name"))
				? List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups") : List.of();
		start(directory, user, bin + "/initdb", "-D", "data", "-U", USER, "-A", "trust", "-N", "--no-locale").onExit()
			.join();
		Process server = start(directory, user, bin + "/postgres", "-D", "data", "-p", String.valueOf(port), "-h",
				"127.0.0.1", "-k", "", "-F", "-c", "shared_buffers=16MB");
		return ready("jdbc:postgresql://127.0.0.1:" + port + "/postgres", server, directory, "QUIT");
	}

	public static DatabaseServer mariadb() {
		Path executable = find("mariadbd");
		Path directory = directory();
		int port = RedisServer.freePort();
		directory.resolve("data/test").toFile().mkdirs();
		Process server = start(directory, List.of(), executable.toString(), "--no-defaults",
				"--user=" + System.getProperty("user.name"), "--datadir=" + directory.resolve("data"),
				"--socket=" + directory.resolve("socket"), "--port=" + port, "--bind-address=127.0.0.1",
				"--skip-grant-tables", "--innodb-log-file-size=8M", "--innodb-flush-log-at-trx-commit=0");
		return ready("jdbc:mariadb://127.0.0.1:" + port + "/test", server, directory, "KILL");
	}

	/** Start the server that {@code scripts/servers.sh} has downloaded. */
	public static DatabaseServer mysql() {
		String executable = require("MySQL",
				Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
					.map((parent) -> parent.resolve("target/servers/mysql/bin/mysqld")))
			.toString();
		Path directory = directory();
		int port = RedisServer.freePort();
		List<String> server = List.of(executable, "--no-defaults", "--user=" + System.getProperty("user.name"),
				"--datadir=" + directory.resolve("data"), "--innodb-redo-log-capacity=8M",
				"--innodb-flush-log-at-trx-commit=0", "--innodb-flush-method=nosync", "--skip-log-bin");
		start(directory, server, "--initialize-insecure").onExit().join();
		return ready("jdbc:mysql://127.0.0.1:" + port + "/test?createDatabaseIfNotExist=true",
				start(directory, server, "--socket=" + directory.resolve("socket"), "--port=" + port,
						"--bind-address=127.0.0.1", "--mysqlx=off", "--init-file=" + createUser(directory)),
				directory, "KILL");
	}

	private static Path createUser(Path directory) {
		try {
			return Files.writeString(directory.resolve("init.sql"),
					"CREATE USER %1$s;\nGRANT ALL ON *.* TO %1$s;\n".formatted(USER));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Find a program on the path, or in the directories of Debian's packages. */
	private static Path find(String program) {
		File[] versions = new File("/usr/lib/postgresql").listFiles();
		Stream<String> debian = Stream.concat(Stream.of("/usr/sbin"),
				Stream.ofNullable(versions).flatMap(Arrays::stream).map((version) -> version + "/bin"));
		return require(program, Stream.concat(Stream.of(System.getenv("PATH").split(File.pathSeparator)), debian)
			.map((directory) -> Path.of(directory, program)));
	}

	private static Path require(String program, Stream<Path> candidates) {
		Optional<Path> found = candidates.filter(Files::isExecutable).findFirst();
		Programs.assumeInstalled(program, found.isPresent());
		return found.orElseThrow();
	}

	private static Path directory() {
		try {
			return Files.setPosixFilePermissions(Files.createTempDirectory("database"),
					PosixFilePermissions.fromString("rwxrwxrwx"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static Process start(Path directory, List<String> prefix, String... command) {
		List<String> all = new ArrayList<>(prefix);
		all.addAll(List.of(command));
		try {
			return new ProcessBuilder(all).directory(directory.toFile())
				.redirectErrorStream(true)
				.redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
				.start();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static DatabaseServer ready(String url, Process server, Path directory, String signal) {
		Runnable kill = () -> {
			if (server.isAlive()) {
				start(directory, List.of(), "kill", "-" + signal, String.valueOf(server.pid()));
				server.onExit().join();
			}
		};
		Runtime.getRuntime().addShutdownHook(new Thread(kill));
		await("startup of the database in " + directory).atMost(Duration.ofMinutes(1))
			.ignoreExceptions()
			.untilAsserted(() -> jdbc(url).execute("SELECT 1"));
		return new DatabaseServer(url, () -> {
			kill.run();
			FileSystemUtils.deleteRecursively(directory.toFile());
		});
	}

	private static JdbcTemplate jdbc(String url) {
		return new JdbcTemplate(new DriverManagerDataSource(url, USER, ""));
	}

	/** Return a template that opens a separate connection for each statement. */
	public JdbcTemplate jdbc() {
		return jdbc(this.url);
	}

	public String url() {
		return this.url;
	}

	/** Return the {@code spring.datasource.*} properties of this database. */
	public String[] properties() {
		return new String[] { "spring.datasource.url=" + this.url, "spring.datasource.username=" + USER };
	}

	@Override
	public void close() {
		this.stop.run();
	}

}
