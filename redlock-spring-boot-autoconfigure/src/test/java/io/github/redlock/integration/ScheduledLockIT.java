/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

/**
 * Tests a scheduled task in three application instances on real servers. The tests do not
 * use a scheduler. They trigger the task directly so that all instances start it at the
 * same time.
 */
@Tag("long")
class ScheduledLockIT {

	private static final AtomicInteger runs = new AtomicInteger();

	private static final List<Long> tokens = new ArrayList<>();

	private final RedisServers servers = new RedisServers(3);

	private final List<RedisServer> up = new ArrayList<>(this.servers.servers());

	private final ExecutorService threads = Executors.newFixedThreadPool(3);

	private final List<ConfigurableApplicationContext> instances = List.of(instance(), instance(), instance());

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@EnableScheduling
	static class Application {

		@Bean
		Job job() {
			return new Job();
		}

	}

	static class Job {

		@Scheduled(cron = "0 0 0 1 1 *")
		@ScheduledLock(name = "job", holdAtLeast = "4s", maxHold = "1m", ttlString = "1s")
		public void run() {
			CurrentLock.assertLocked("job");
			synchronized (tokens) {
				tokens.add(CurrentLock.get().fencingToken());
			}
			runs.incrementAndGet();
		}

		@DistributedLock(key = "#from", waitTime = 0)
		@DistributedLock(key = "#to", waitTime = 0)
		public void transfer(String from, String to, Runnable body) {
			body.run();
		}

		@DistributedLock(key = "partner", permitsString = "#limit", waitTime = 0)
		public void call(int limit, Runnable body) {
			body.run();
		}

	}

	private ConfigurableApplicationContext instance() {
		this.servers.servers().forEach((server) -> server.permit("~scheduled:*", "&scheduled:*"));
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties(this.servers.properties())
			.properties("spring.main.banner-mode=off", "redlock.key-prefix=scheduled:")
			.run();
	}

	private static Runnable jobOf(ConfigurableApplicationContext instance) {
		return instance.getBeansOfType(ScheduledTaskHolder.class)
			.values()
			.stream()
			.flatMap((holder) -> holder.getScheduledTasks().stream())
			.map(ScheduledTask::getTask)
			.findFirst()
			.orElseThrow()
			.getRunnable();
	}

	@AfterEach
	void stop() {
		this.threads.shutdown();
		this.instances.forEach(ConfigurableApplicationContext::close);
		this.servers.close();
	}

	@Test
	void taskRunsOncePerTriggerAcrossInstances() throws Exception {
		assertOncePerTick();
	}

	@Test
	void repeatedLocksAndEvaluatedPermitsApplyAcrossInstances() {
		List<Job> jobs = this.instances.stream().map((instance) -> instance.getBean(Job.class)).toList();
		Runnable unexpected = () -> fail("The method must not run");
		jobs.get(0).transfer("b", "c", () -> {
			assertContention(() -> jobs.get(1).transfer("a", "b", unexpected));
			assertContention(() -> jobs.get(1).transfer("c", "d", unexpected));
		});
		jobs.get(0).call(2, () -> jobs.get(1).call(2, () -> assertContention(() -> jobs.get(2).call(2, unexpected))));
	}

	private static void assertContention(Runnable call) {
		assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(call::run)
			.matches((ex) -> ex.getReason() == LockNotAcquiredException.Reason.HELD);
	}

	@Test
	void taskRunsOncePerTriggerWhenMinorityIsDown() throws Exception {
		this.servers.server(1).kill();
		this.up.remove(this.servers.server(1));
		assertOncePerTick();
	}

	private void assertOncePerTick() throws Exception {
		runs.set(0);
		tokens.clear();
		for (int tick = 1; tick <= 2; tick++) {
			List<Future<?>> ticks = new ArrayList<>();
			for (ConfigurableApplicationContext instance : this.instances) {
				ticks.add(this.threads.submit(jobOf(instance)));
			}
			for (Future<?> each : ticks) {
				each.get();
			}
			// Run the task late on one instance, as if the clock of that instance were
			// behind.
			jobOf(this.instances.get(2)).run();
			assertThat(runs).as("tick %d", tick).hasValue(tick);
			assertThat(holding()).as("kept by a quorum").isGreaterThanOrEqualTo(2);
			await().atMost(Duration.ofSeconds(10)).until(() -> holding() == 0);
		}
		assertThat(tokens).isSorted().doesNotHaveDuplicates();
	}

	private long holding() {
		return this.up.stream().filter((server) -> {
			try (Jedis jedis = server.connect()) {
				return jedis.exists("scheduled:job");
			}
		}).count();
	}

}
