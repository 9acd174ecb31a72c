/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Locates Chromium or Chrome.
 */
final class Chromium {

	private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome",
			"google-chrome-stable");

	private static final List<String> MACOS_LOCATIONS = List.of(
			"/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
			"/Applications/Chromium.app/Contents/MacOS/Chromium");

	private Chromium() {
	}

	/**
	 * Return the browser executable.
	 * @return the path, or an empty optional if no browser is installed
	 */
	static Optional<Path> executable() {
		String configured = System.getProperty("browser");
		if (configured != null) {
			if (!Files.isExecutable(Path.of(configured))) {
				throw new IllegalArgumentException(
						"System property 'browser' must point to an executable, but was '" + configured + "'");
			}
			return Optional.of(Path.of(configured));
		}
		return find();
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

}
