/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.ScheduledLock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisReplica;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.TcpProxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.TaskExecutionOutcome;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests attempts that depend on the last of three nodes, with the default timeouts. */
@Tag("long")
@Timeout(120)
class SilentNodeIT {

	/** Outlasts the ping of an idle connection and its read timeout. */
	private static final int IDLE_SECONDS = 8;

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final RedisServers servers = this.opened.add(new RedisServers(3));

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void leftoverKeyDoesNotFailCallWhileLastNodeWaitsForItsReplica(String driver) {
		List<RedisReplica> replicas = this.servers.servers()
			.stream()
			.map((master) -> this.opened.add(new RedisReplica(master)))
			.toList();
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
			.withPropertyValues(this.servers.properties())
			.withPropertyValues("redlock.client-type=" + driver)
			.run((context) -> {
				Redlock redlock = context.getBean(Redlock.class);
				redlock.run("first", LockHandle::ensureValid);
				try (Jedis jedis = this.servers.server(0).connect()) {
					jedis.set("redlock:a", "leftover", SetParams.setParams().ex(60));
				}
				replicas.get(2).delay(Duration.ofMillis(200));
				assertThat(redlock.tryAcquire("a")).hasValueSatisfying(LockHandle::release);
			});
	}

	@Test
	void cronJobRunsOnceAfterNodeHasHungWhileInstancesWereIdle() {
		AtomicInteger runs = new AtomicInteger();
		List<ConfigurableApplicationContext> instances = List.of(startInstance(0, "jedis", runs),
				startInstance(1, "lettuce", runs));
		// A first call is slow, and would not be simultaneous with its rival.
		instances.forEach((instance) -> instance.getBean(Redlock.class).run("first", LockHandle::ensureValid));
		await().until(() -> this.servers.holding("redlock:first") == 0);
		this.servers.server(2).freeze();
		ZonedDateTime time = ZonedDateTime.now(ZoneOffset.UTC).plusSeconds(IDLE_SECONDS);
		String cron = time.getSecond() + " " + time.getMinute() + " " + time.getHour() + " * * *";
		for (ConfigurableApplicationContext instance : instances) {
			// Creating the lazy bean schedules its task.
			TestPropertyValues.of("job.cron=" + cron).applyTo(instance);
			instance.getBean(Job.class);
		}
		await().atMost(Duration.ofSeconds(30)).until(() -> instances.stream().allMatch(SilentNodeIT::hasFinishedJob));
		assertThat(runs).hasValue(1);
		this.servers.server(2).thaw();
	}

	/** Each instance is nearest to another node, so simultaneous calls split the vote. */
	private ConfigurableApplicationContext startInstance(int nearest, String driver, AtomicInteger runs) {
		StringJoiner nodes = new StringJoiner(",");
		for (int i = 0; i < 3; i++) {
			TcpProxy link = this.opened.add(new TcpProxy(this.servers.server(i).port()));
			link.delay(Duration.ofMillis((i == nearest) ? 0 : 30));
			nodes.add("127.0.0.1:" + link.port());
		}
		return this.opened.add(new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.initializers((GenericApplicationContext context) -> context.registerBean(Job.class, () -> new Job(runs),
					(bean) -> bean.setLazyInit(true)))
			.properties("redlock.nodes=" + nodes, "redlock.client-type=" + driver, "job.cron=0 0 0 1 1 *")
			.run());
	}

	private static boolean hasFinishedJob(ConfigurableApplicationContext instance) {
		return instance.getBean(ScheduledTaskHolder.class)
			.getScheduledTasks()
			.stream()
			.anyMatch(
					(task) -> task.getTask().getLastExecutionOutcome().status() == TaskExecutionOutcome.Status.SUCCESS);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@EnableScheduling
	static class Application {

	}

	static class Job {

		private final AtomicInteger runs;

		Job(AtomicInteger runs) {
			this.runs = runs;
		}

		@Scheduled(cron = "${job.cron}", zone = "UTC")
		@ScheduledLock(name = "job")
		public void run() {
			this.runs.incrementAndGet();
		}

	}

}
