/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests jobs with {@code holdAtLeast}, on instances that share their nodes and virtual
 * time.
 */
class MinimumHoldTests {

	private final FakeCluster cluster = new FakeCluster(3);

	private ApplicationContextRunner instance(Class<?> job) {
		return new ApplicationContextRunner()
			.withConfiguration(
					AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
			.withBean(Redlock.class, () -> this.cluster.client())
			.withBean(job);
	}

	@Test
	void holdEndsOnTime() {
		instance(EveryFiveMinutes.class).withPropertyValues("hold=299s").run((context) -> {
			EveryFiveMinutes job = context.getBean(EveryFiveMinutes.class);
			job.run();
			this.cluster.time().advance(Duration.ofSeconds(299).minusMillis(1));
			job.run();
			assertThat(job.runs()).isOne();
			this.cluster.time().advance(Duration.ofMillis(10));
			job.run();
			assertThat(job.runs()).isEqualTo(2);
		});
	}

	static class EveryFiveMinutes {

		private int runs;

		@Scheduled(fixedRate = 5, timeUnit = TimeUnit.MINUTES)
		@ScheduledLock(name = "job", holdAtLeast = "${hold:}")
		public void run() {
			this.runs++;
		}

		public int runs() {
			return this.runs;
		}

	}

}
