/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import java.time.Duration;

import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;

/** Tests a cron task on each scheduler of Spring Boot. */
class SchedulingTests {

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void reservesScheduledTime(boolean virtualThreads) {
		try (RedisServer server = new RedisServer(); Jedis jedis = server.connect()) {
			new ApplicationContextRunner()
				.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class,
						DistributedLockAutoConfiguration.class, TaskSchedulingAutoConfiguration.class))
				.withPropertyValues("redlock.nodes=127.0.0.1:" + server.port(),
						"spring.threads.virtual.enabled=" + virtualThreads)
				.withUserConfiguration(Job.class)
				.run((context) -> await().atMost(Duration.ofSeconds(20))
					.until(() -> jedis.keys("redlock:scheduled-time:{job}:*").size() > 1));
		}
	}

	/** Tracing agents name the span of a task after this method. */
	@Test
	void schedulerSeesScheduledMethod() {
		TaskScheduler scheduler = mock();
		new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory")
			.withBean(TaskScheduler.class, () -> scheduler)
			.withUserConfiguration(Job.class)
			.run((context) -> then(scheduler).should()
				.schedule(argThat((task) -> task instanceof ScheduledMethodRunnable scheduled
						&& scheduled.getMethod().getDeclaringClass() == Job.class), any(Trigger.class)));
	}

	@EnableScheduling
	static class Job {

		@Scheduled(cron = "* * * * * *")
		@ScheduledLock(name = "job")
		public void run() {
		}

	}

}
