/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.util.List;
import java.util.concurrent.TimeUnit;

import ch.qos.logback.classic.Level;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link ScheduleChecks}. */
class ScheduleChecksTests {

	@Test
	void warnsAboutPlainLocksAndHoldTimesThatReachThePeriod() {
		List<String> warnings = LogCapture
			.during(ScheduleChecks.class.getName(), Level.WARN, () -> new ApplicationContextRunner()
				.withConfiguration(
						AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
				.withPropertyValues("redlock.mode=in-memory", "period=20s")
				.withBean(PropertySourcesPlaceholderConfigurer.class)
				.withBean(Tasks.class)
				.run((context) -> assertThat(context).hasNotFailed()));
		assertThat(warnings).satisfiesExactlyInAnyOrder(
				(warning) -> assertThat(warning).contains("plain()", "Use @ScheduledLock"),
				(warning) -> assertThat(warning)
					.contains("cron()", "every 5m", "holdAtLeast = 10m", "without holdAtLeast")
					.doesNotContain("95%"),
				(warning) -> assertThat(warning).contains("rate()", "every 1m", "holdAtLeast = \"57s\""),
				(warning) -> assertThat(warning).contains("atStartup()", "holdAtLeast = \"0\"").doesNotContain("95%"),
				(warning) -> assertThat(warning).contains("delay()", "every 20s"),
				(warning) -> assertThat(warning).contains("undefined()", "every 1m"));
	}

	static class Tasks {

		@Scheduled(fixedRate = 1000)
		@DistributedLock
		public void plain() {
		}

		@Scheduled(cron = "0 0,5 3 * * *")
		@ScheduledLock(name = "cron", holdAtLeast = "10m")
		public void cron() {
		}

		@Scheduled(cron = "@hourly")
		@Scheduled(initialDelay = 1000)
		@ScheduledLock(name = "at-startup", holdAtLeast = "1h")
		public void atStartup() {
		}

		@Scheduled(fixedRate = 1, timeUnit = TimeUnit.MINUTES)
		@ScheduledLock(name = "rate", holdAtLeast = "1m")
		public void rate() {
		}

		@Scheduled(fixedDelayString = "${period}")
		@ScheduledLock(name = "delay", holdAtLeast = "1m")
		public void delay() {
		}

		/** A profile that does not enable scheduling need not define the property. */
		@Scheduled(cron = "${undefined}")
		@Scheduled(cron = "@daily")
		@Scheduled(fixedRate = 60_000)
		@ScheduledLock(name = "undefined", holdAtLeast = "2h")
		public void undefined() {
		}

		@Scheduled(cron = "-")
		@Scheduled(initialDelay = 1000)
		@Scheduled(cron = "@hourly")
		@ScheduledLock(name = "correct", holdAtLeast = "1m")
		@DistributedLock("additional")
		public void correct() {
		}

		@Scheduled(fixedDelay = 500)
		@ScheduledLock(name = "outbox", holdAtLeast = "0")
		public void poller() {
		}

	}

}
