/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds commands that start a JVM with the same Java runtime and classpath as the tests.
 */
public final class Jvm {

	private Jvm() {
	}

	/**
	 * Return a mutable list that contains the command line for running the given main
	 * class.
	 */
	public static List<String> command(Class<?> main, String... jvmOptions) {
		List<String> command = new ArrayList<>();
		command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
		command.addAll(List.of(jvmOptions));
		command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
		return command;
	}

}
