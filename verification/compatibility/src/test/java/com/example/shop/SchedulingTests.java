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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.awaitility.Awaitility.await;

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

	@EnableScheduling
	static class Job {

		@Scheduled(cron = "* * * * * *")
		@ScheduledLock(name = "job")
		public void run() {
		}

	}

}
