/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.util.List;

import ch.qos.logback.classic.Level;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.LogCapture;
import io.micrometer.observation.ObservationRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ScheduledTasksObservationAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/** Tests for {@link SchedulerThreadCheck}. */
class SchedulerThreadCheckTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				TaskSchedulingAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory")
		.withUserConfiguration(Tasks.class);

	@ParameterizedTest
	@ValueSource(strings = { "hold=11h", "cron=0 */5 * * * *", "cron=0 0 3 13 * FRI",
			"cron=0 0 12 * * *;zone=Asia/Tokyo", "redlock.locks.report.hold-at-least=12h" })
	void warnsAboutTasksThatCanBeDueTogether(String properties) {
		assertThat(warnings(this.runner.withPropertyValues(properties.split(";")))).singleElement()
			.asString()
			.contains("Tasks.report", "Tasks.invoices", "spring.task.scheduling.pool.size");
	}

	@Test
	void warnsDespiteConfigurerOfActuator() {
		assertThat(warnings(this.runner.withBean(ObservationRegistry.class, ObservationRegistry::create)
			.withConfiguration(AutoConfigurations.of(ScheduledTasksObservationAutoConfiguration.class)))).hasSize(1);
	}

	@Test
	void ignoresMockedScheduler() {
		assertThat(warnings(this.runner.withBean(BeanFactoryPostProcessor.class,
				() -> (beans) -> beans.registerSingleton("taskScheduler", mock(ThreadPoolTaskScheduler.class)))))
			.isEmpty();
	}

	@Test
	void warnsOnlyOnce() {
		assertThat(warnings(this.runner.withPropertyValues("third=0 0 3 * * *"))).hasSize(1);
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.task.scheduling.pool.size=2", "hold=12h", "cron=0 1 3 * * *", "cron=-",
			"cron=0 0 3 30 2 *", "zone=Asia/Tokyo" })
	void acceptsEnoughThreadsLongHoldsAndDifferentTimes(String property) {
		assertThat(warnings(this.runner.withPropertyValues(property))).isEmpty();
	}

	@Test
	void ignoresCustomSchedulers() {
		assertThat(warnings(this.runner.withBean("taskScheduler", ThreadPoolTaskScheduler.class))).isEmpty();
		assertThat(warnings(this.runner.withBean(SchedulingConfigurer.class, () -> (registrar) -> {
		}))).isEmpty();
	}

	private static List<String> warnings(ApplicationContextRunner runner) {
		return LogCapture.during(SchedulerThreadCheck.class.getName(), Level.WARN,
				() -> runner.run((context) -> assertThat(context).hasNotFailed()));
	}

	@EnableScheduling
	static class Tasks {

		@Scheduled(cron = "0 0 3 * * *", zone = "UTC")
		@ScheduledLock(name = "report", holdAtLeast = "${hold:1m}")
		public void report() {
		}

		@Scheduled(cron = "${cron:0 0 3 * * *}", zone = "${zone:UTC}")
		@ScheduledLock(name = "invoices", holdAtLeast = "${hold:1m}")
		public void invoices() {
		}

		@Scheduled(cron = "${third:-}", zone = "UTC")
		@ScheduledLock(name = "third", holdAtLeast = "1m")
		public void third() {
		}

		@Async
		@Scheduled(cron = "0 0 3 * * *", zone = "UTC")
		@ScheduledLock(name = "asynchronous", holdAtLeast = "1m")
		public void asynchronous() {
		}

		@Scheduled(cron = "0 0 3 * * *", zone = "UTC")
		@ScheduledLock(name = "reactive", holdAtLeast = "1m")
		public Mono<Void> reactive() {
			return Mono.empty();
		}

	}

}
