/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Locates Chromium or Chrome. If neither is found and the tests run as root on a
 * Debian-based system, Chromium is installed with {@code apt-get}.
 */
final class Chromium {

	private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome",
			"google-chrome-stable");

	private static final List<String> MACOS_LOCATIONS = List.of(
			"/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
			"/Applications/Chromium.app/Contents/MacOS/Chromium");

	private static final int INSTALL_TIMEOUT_MINUTES = 3;

	private Chromium() {
	}

	/**
	 * Return the browser executable.
	 * @return the path, or an empty optional if no browser could be found or installed
	 */
	static Optional<Path> executable() throws InterruptedException {
		String configured = System.getProperty("browser");
		if (configured != null) {
			if (!Files.isExecutable(Path.of(configured))) {
				throw new IllegalArgumentException(
						"System property 'browser' must point to an executable, but was '" + configured + "'");
			}
			return Optional.of(Path.of(configured));
		}
		Optional<Path> found = find();
		if (found.isEmpty() && isRoot() && onPath("apt-get").isPresent()) {
			install();
			found = find();
		}
		return found;
	}

	static boolean isRoot() {
		return "root".equals(System.getProperty("user.name"));
	}

	private static Optional<Path> find() {
		return NAMES.stream()
			.flatMap((name) -> onPath(name).stream())
			.findFirst()
			.or(() -> MACOS_LOCATIONS.stream().map(Path::of).filter(Files::isExecutable).findFirst());
	}

	private static Optional<Path> onPath(String name) {
		List<Path> candidates = new ArrayList<>();
		for (String directory : Optional.ofNullable(System.getenv("PATH")).orElse("").split(":")) {
			candidates.add(Path.of(directory, name));
		}
		return candidates.stream().filter(Files::isExecutable).findFirst();
	}

	private static void install() throws InterruptedException {
		System.out.println("No browser found; installing Chromium with apt-get");
		run("apt-get", "update", "-qq");
		run("apt-get", "install", "-y", "-qq", "--no-install-recommends", "chromium");
	}

	private static void run(String... command) throws InterruptedException {
		try {
			Path log = Files.createTempFile("apt-get", ".log");
			ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
			builder.environment().put("DEBIAN_FRONTEND", "noninteractive");
			Process process = builder.start();
			if (!process.waitFor(INSTALL_TIMEOUT_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
				process.destroyForcibly();
				System.out.println(String.join(" ", command) + " failed:\n" + Files.readString(log));
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
