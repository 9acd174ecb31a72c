/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

import org.springframework.util.Assert;

/** Sends the POSIX signals for which Java has no API. */
public final class Signals {

	private Signals() {
	}

	/**
	 * Send a signal to a process. This method uses the shell's own {@code kill} command,
	 * because minimal systems have no such program.
	 * @param signal the name of the signal, such as {@code STOP}
	 * @throws IllegalStateException if the signal was not sent, so that a test cannot
	 * pass without the fault that it is meant to inject
	 */
	public static void send(String signal, Process target) {
		String command = "kill -" + signal + " " + target.pid();
		try {
			Process kill = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true).start();
			String output = new String(kill.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
			Assert.state(kill.waitFor() == 0, () -> "'" + command + "' failed: " + output.strip());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

}
