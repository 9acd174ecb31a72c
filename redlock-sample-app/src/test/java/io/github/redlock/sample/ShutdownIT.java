/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample;

import java.io.File;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

/**
 * Stops the sample as a terminal does, with a signal to its process group.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class ShutdownIT {

	/** Sends TERM instead of Ctrl-C's INT, which a build in the background ignores. */
	@ParameterizedTest
	@ValueSource(strings = { "TERM", "KILL" })
	void leavesNoServerAndReportsNoOutage(String signal, @TempDir File directory) throws Exception {
		ShopPorts ports = ShopPorts.free(3);
		File log = new File(directory, "log");
		List<String> command = new ArrayList<>(List.of("setsid", System.getProperty("java.home") + "/bin/java",
				"-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + directory, "-cp",
				System.getProperty("java.class.path"), TicketShopApplication.class.getName()));
		command.addAll(List.of(ports.firstInstanceArguments("--server.port=0")));
		Process shop = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log).start();
		try {
			await().atMost(Duration.ofMinutes(2))
				.untilAsserted(() -> assertThat(log).content().contains("Elected leader", "Demo page available"));
			long startup = Files.readAllLines(log.toPath()).size();
			assertThat(new ProcessBuilder("sh", "-c", "kill -s " + signal + " -- -" + shop.pid()).start().waitFor())
				.isZero();
			assertThat(shop.waitFor(1, TimeUnit.MINUTES)).isTrue();
			assertThat(Files.readAllLines(log.toPath()).stream().skip(startup))
				.noneMatch((line) -> line.contains("ERROR") || line.contains("cannot connect"));
			for (int port : ports.redis()) {
				await().untilAsserted(
						() -> assertThatIOException().isThrownBy(() -> new Socket("127.0.0.1", port).close()));
			}
		}
		finally {
			shop.destroyForcibly();
		}
	}

}
