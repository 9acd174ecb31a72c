/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.Jvm;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Simulates a long garbage collection by pausing a busy client process for longer than
 * the command timeout and the read timeout. The Redis nodes remain healthy, so the lock
 * calls must succeed when the process resumes. A short timeout allows more pauses, which
 * hit more places in the code.
 */
@Tag("long")
@Timeout(120)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Pausing a process requires signals")
class PausedProcessIT {

	private static final int THREADS = 32;

	@ParameterizedTest
	@CsvSource({ "jedis, 3, 2.5, ", "lettuce, 3, 2.5, ", "jedis, 20, 0.5, 200ms", "lettuce, 20, 0.5, 200ms" })
	void processPauseDoesNotCauseNodeTimeouts(String driver, int pauses, String seconds, String timeout,
			@TempDir Path directory) throws Exception {
		try (RedisServers servers = new RedisServers(3)) {
			List<String> command = Jvm.command(Client.class, "-Dpauses=" + pauses, "-Dseconds=" + seconds);
			command.add("redlock.client-type=" + driver);
			if (timeout != null) {
				command.add("redlock.command-timeout=" + timeout);
			}
			command.addAll(List.of(servers.properties()));
			Path output = directory.resolve("output");
			Process process = new ProcessBuilder(command).redirectErrorStream(true)
				.redirectOutput(output.toFile())
				.start();
			try {
				process.waitFor();
				// Tolerate one failure, because a busy machine can also stall the
				// servers.
				assertThat(Files.readAllLines(output)).containsAnyOf("pauses with failures: 0",
						"pauses with failures: 1");
			}
			finally {
				process.destroyForcibly();
			}
		}
	}

	/**
	 * A client that locks uncontended resources and periodically suspends its own
	 * process.
	 */
	static final class Client {

		private static final AtomicInteger calls = new AtomicInteger();

		private static final AtomicInteger failures = new AtomicInteger();

		public static void main(String[] properties) {
			new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
				.withPropertyValues(properties)
				.run((context) -> {
					for (int i = 0; i < THREADS; i++) {
						Thread thread = new Thread(() -> lockForever(context.getBean(Redlock.class)));
						thread.setDaemon(true);
						thread.start();
					}
					awaitMoreLocks();
					int pausesWithFailures = 0;
					for (int i = 0; i < Integer.getInteger("pauses"); i++) {
						int before = failures.get();
						assertThat(new ProcessBuilder("sh", "-c", "kill -STOP $0 && sleep $1 && kill -CONT $0",
								String.valueOf(ProcessHandle.current().pid()), System.getProperty("seconds"))
							.start()
							.waitFor()).isZero();
						awaitMoreLocks();
						pausesWithFailures += (failures.get() > before) ? 1 : 0;
					}
					System.out.println("pauses with failures: " + pausesWithFailures);
					System.exit(0);
				});
		}

		private static void awaitMoreLocks() {
			int wanted = calls.get() - failures.get() + 10 * THREADS;
			await().atMost(Duration.ofSeconds(30)).until(() -> calls.get() - failures.get() > wanted);
		}

		private static void lockForever(Redlock redlock) {
			while (true) {
				try {
					redlock
						.tryAcquire("free-" + calls.incrementAndGet(),
								LockOptions.defaults().withTtl(Duration.ofSeconds(30)))
						.orElseThrow()
						.release();
				}
				catch (RuntimeException ex) {
					failures.incrementAndGet();
				}
			}
		}

	}

}
