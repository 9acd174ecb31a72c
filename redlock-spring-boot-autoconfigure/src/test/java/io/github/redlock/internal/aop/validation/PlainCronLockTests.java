/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import io.github.redlock.LockMode;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link PlainCronLock}. */
class PlainCronLockTests {

	private static final String YEARLY = "@yearly";

	private final ApplicationContextRunner unscheduled = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory", "instance=first");

	private final ApplicationContextRunner runner = this.unscheduled.withUserConfiguration(Scheduling.class);

	@ParameterizedTest
	@ValueSource(classes = { Named.class, Unnamed.class, SkippingWithKey.class })
	void rejectsCronJobWithPlainLock(Class<?> job) {
		assertRejected(this.runner.withBean(job), job);
	}

	@ParameterizedTest
	@ValueSource(strings = { "redlock.wait-time=0", "redlock.retry.count=0", "redlock.locks.other.wait-time=1m" })
	void rejectsJobIfPropertyDoesNotLetItWait(String property) {
		assertRejected(this.runner.withBean(Named.class).withPropertyValues(property), Named.class);
	}

	@ParameterizedTest
	@ValueSource(strings = { "redlock.wait-time=1m", "redlock.retry.count=-1", "redlock.locks.invoices.wait-time=1m",
			"redlock.locks.invoices.retry.count=100", "redlock.locks.invoices.hold-at-least=1m", "cron=-" })
	void acceptsJobIfPropertyLetsItWaitOrHoldOrDisablesIt(String property) {
		this.runner.withBean(Named.class)
			.withPropertyValues(property)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void acceptsJobWithoutScheduler() {
		this.unscheduled.withBean(Named.class).run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void acceptsJobsThatMayBeCorrect() {
		this.runner.withBean(Correct.class).run((context) -> assertThat(context).hasNotFailed());
	}

	private static void assertRejected(ApplicationContextRunner runner, Class<?> job) {
		runner.run((context) -> assertThat(context).getFailure()
			.hasMessageContaining(job.getName() + ".send()")
			.isInstanceOfSatisfying(RedlockConfigurationException.class,
					(ex) -> assertThat(ex.getAction()).contains("Use @ScheduledLock", "set waitTime")));
	}

	@EnableScheduling
	static class Scheduling {

	}

	static class Named {

		@Scheduled(cron = "${cron:@yearly}")
		@DistributedLock(name = "invoices")
		public void send() {
		}

	}

	static class Unnamed {

		@Scheduled(cron = YEARLY)
		@DistributedLock
		public void send() {
		}

	}

	static class SkippingWithKey {

		@Scheduled(cron = YEARLY)
		@DistributedLock(key = "'invoices'", onContention = LockFailurePolicy.SKIP)
		public void send() {
		}

	}

	static class Correct {

		@Scheduled(cron = YEARLY)
		@ScheduledLock(name = "reserved")
		@DistributedLock(name = "invoices")
		public void reserved() {
		}

		@Scheduled(fixedDelayString = "1h", initialDelayString = "1h")
		@DistributedLock(name = "outbox")
		public void poller() {
		}

		@Scheduled(cron = YEARLY)
		@DistributedLock(name = "outbox", waitTime = 0)
		public void cronPoller() {
		}

		@Scheduled(cron = YEARLY)
		@DistributedLock(name = "cache", waitTimeString = "5m")
		public void waitsInTurn() {
		}

		@Scheduled(cron = YEARLY)
		@DistributedLock(name = "invoices", holdAtLeast = "1m")
		public void holds() {
		}

		@Scheduled(cron = YEARLY)
		@DistributedLock(name = "cleanup-${instance}")
		public void nameOfInstance() {
		}

		@Scheduled(cron = YEARLY)
		@DistributedLock(name = "cleanup", key = "'${instance}'")
		public void keyOfInstance() {
		}

		@Scheduled(cron = YEARLY)
		@DistributedLock(name = "cleanup", key = "@environment.getProperty('instance')")
		public void expressionOfInstance() {
		}

		@Scheduled(cron = YEARLY)
		@DistributedLock(name = "invoices", condition = "@environment.containsProperty('instance')")
		public void conditional() {
		}

		@Scheduled(cron = YEARLY)
		@DistributedLock(name = "catalog", mode = LockMode.READ)
		public void reader() {
		}

		@Scheduled(cron = YEARLY)
		@DistributedLock(name = "partner", permits = 2)
		public void permit() {
		}

	}

}
