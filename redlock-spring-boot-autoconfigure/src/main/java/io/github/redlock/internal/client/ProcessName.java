/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.springframework.core.env.Environment;

/**
 * Builds the owner label that identifies this process in lock values. The label consists
 * of the application name, the host name and the process ID. The host name is needed
 * because containerized processes usually all have process ID 1.
 */
public final class ProcessName {

	private ProcessName() {
	}

	public static String of(Environment environment) {
		String application = environment.getProperty("spring.application.name", "");
		String host = environment.getProperty("HOSTNAME", environment.getProperty("COMPUTERNAME", ""));
		if (host.isBlank()) {
			host = kernelHostName();
		}
		String name = host.startsWith(application) ? host : host.isBlank() ? application : application + "@" + host;
		return (name.isBlank() ? "unknown" : name) + ":" + ProcessHandle.current().pid();
	}

	/**
	 * Read the host name on Linux, or return an empty string. {@code InetAddress} is not
	 * used, because its DNS lookup can take seconds.
	 */
	private static String kernelHostName() {
		try {
			return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
		}
		catch (IOException _) {
			return "";
		}
	}

}
