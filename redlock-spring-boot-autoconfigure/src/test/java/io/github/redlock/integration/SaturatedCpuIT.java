/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockListener;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the default settings in an application whose request threads use all processors,
 * so that the threads of the library must wait for their turn.
 */
@Tag("long")
@Timeout(300)
class SaturatedCpuIT {

	/** The default size of Tomcat's thread pool. */
	private static final int THREADS = 200;

	private static final int CALLS = 500 * Runtime.getRuntime().availableProcessors();

	private static final Duration WORK = Duration.ofMillis(10);

	private static final LockOptions NO_WAIT = LockOptions.builder().waitTime(Duration.ZERO).build();

	@ParameterizedTest
	@ValueSource(strings = { "jedis", "lettuce" })
	void noCallFailsAndNoNodeBecomesUnavailable(String driver) {
		FakeCluster.Recorder events = new FakeCluster.Recorder();
		ExecutorService threads = Executors.newFixedThreadPool(THREADS);
		try (RedisServers servers = new RedisServers(3)) {
			new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
				.withBean(RedlockListener.class, () -> events)
				.withPropertyValues(servers.properties())
				.withPropertyValues("redlock.client-type=" + driver)
				.run((context) -> {
					Redlock redlock = context.getBean(Redlock.class);
					redlock.run("first", LockHandle::ensureValid);
					List<Callable<Object>> calls = IntStream.range(0, CALLS)
						.mapToObj((id) -> Executors
							.callable(() -> redlock.run("order:" + id, NO_WAIT, (lock) -> compute())))
						.toList();
					for (Future<Object> call : threads.invokeAll(calls)) {
						call.get();
					}
					await().until(() -> events.events("released").size() > CALLS);
					assertThat(events.events("nodeDown")).isEmpty();
				});
		}
		finally {
			threads.shutdownNow();
		}
	}

	/** Use a fixed amount of CPU time, so that a slower machine gets the same load. */
	private static void compute() {
		ThreadMXBean clock = ManagementFactory.getThreadMXBean();
		long end = clock.getCurrentThreadCpuTime() + WORK.toNanos();
		while (clock.getCurrentThreadCpuTime() < end) {
			Thread.onSpinWait();
		}
	}

}
