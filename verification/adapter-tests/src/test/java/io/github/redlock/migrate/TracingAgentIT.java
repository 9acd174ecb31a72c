/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests cron tasks under the OpenTelemetry Java agent. */
@Tag("long")
class TracingAgentIT {

	/** A line of the console exporter, which starts with the name of a span. */
	private static final Pattern SPAN = Pattern.compile("'([^']+)' : .*io\\.opentelemetry\\.spring-scheduling");

	@Test
	void spanOfEachCronTaskIsNamedAfterItsMethod(@TempDir Path directory) throws Exception {
		String agent = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
			.filter((entry) -> entry.contains("opentelemetry-javaagent"))
			.findFirst()
			.orElseThrow();
		List<String> command = Jvm.command(Jobs.class, "-XX:TieredStopAtLevel=1", "-javaagent:" + agent,
				"-Dotel.traces.exporter=console", "-Dotel.metrics.exporter=none", "-Dotel.logs.exporter=none");
		Path log = directory.resolve("log");
		Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
		try {
			assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("the application has ended").isTrue();
		}
		finally {
			process.destroyForcibly();
		}
		String output = Files.readString(log);
		assertThat(SPAN.matcher(output).results().map((span) -> span.group(1))).as(output)
			.containsOnly("Jobs.locked", "Jobs.unlocked");
	}

	/** Ends after the second run of each task, when the first spans are complete. */
	@EnableScheduling
	@ImportAutoConfiguration({ RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class })
	static class Jobs {

		private static final CountDownLatch lockedRuns = new CountDownLatch(2);

		private static final CountDownLatch unlockedRuns = new CountDownLatch(2);

		public static void main(String[] args) throws InterruptedException {
			ConfigurableApplicationContext context = SpringApplication.run(Jobs.class, "--redlock.mode=in-memory",
					"--spring.main.web-application-type=none");
			lockedRuns.await();
			unlockedRuns.await();
			context.close();
		}

		@Scheduled(cron = "* * * * * *")
		@ScheduledLock(name = "locked")
		public void locked() {
			lockedRuns.countDown();
		}

		@Scheduled(cron = "* * * * * *")
		public void unlocked() {
			unlockedRuns.countDown();
		}

	}

}
