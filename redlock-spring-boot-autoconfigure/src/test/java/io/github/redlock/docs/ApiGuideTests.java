/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

import ch.qos.logback.classic.Level;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.LogCapture;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.SmartLifecycle;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the examples of the programmatic API guide. {@link PublicApiIT} runs the builder
 * example.
 */
class ApiGuideTests {

	private final InMemoryLocks locks = InMemoryLocks.create();

	private final Redlock redlock = this.locks.getRedlock();

	private final Reports reports = new Reports();

	@AfterEach
	void close() {
		this.locks.close();
	}

	@Test
	void callbacksRunAndReturnResult() {
		redlock.run("report", (lock) -> reports.rebuild());

		LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(5)).build();
		int count = redlock.using("report", options, (lock) -> reports.count());
		assertThat(count).isOne();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void shutdownWaitsOnlyForLockThatNoLifecycleReleases(boolean lifecycle) {
		List<String> log = LogCapture.during(Level.INFO, () -> new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, LifecycleAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory", "spring.lifecycle.timeout-per-shutdown-phase=100ms")
			.withBean(WorkerNumber.class)
			.run((context) -> {
				assertThat(context.getBean(Redlock.class).tryAcquire("worker:1")).isEmpty();
				if (!lifecycle) {
					assertThat(context.getBean(Redlock.class).tryAcquire("worker:2")).isPresent();
				}
			}));
		assertThat(log).filteredOn((line) -> line.startsWith("Waiting for the release"))
			.hasSize(lifecycle ? 0 : 1)
			.allSatisfy((line) -> assertThat(line)
				.contains("[worker:2]", "leader election", "SmartLifecycle with phase 101")
				.doesNotContain("worker:1"));
	}

	@Test
	void lockIsReleasedAfterManualExtension() {
		try (LockHandle lock = redlock.acquire("report", Duration.ofSeconds(10))) {
			reports.rebuild();
			lock.extend(Duration.ofSeconds(30));
			reports.publish();
		}
		assertThat(this.locks.isHeld("report")).isFalse();
	}

	@Test
	void tryAcquireSkipsWorkIfLockIsHeld() {
		rebuildIfAvailable();
		this.locks.hold("report", Duration.ofMinutes(1));
		rebuildIfAvailable();
		assertThat(this.reports.count()).isOne();
	}

	private void rebuildIfAvailable() {
		Optional<LockHandle> handle = redlock.tryAcquire("report");
		if (handle.isPresent()) {
			try (LockHandle lock = handle.get()) {
				reports.rebuild(lock.fencingToken());
			}
		}
	}

	@Test
	void lockIsReleasedByUnlock() {
		Lock lock = redlock.getLock("report");
		lock.lock();
		try {
			reports.rebuild();
		}
		finally {
			lock.unlock();
		}
		assertThat(this.reports.count()).isOne();
		assertThat(this.locks.isHeld("report")).isFalse();
	}

	@Test
	void asynchronousCallbackReturnsResult() {
		CompletableFuture<Integer> count = redlock.usingAsync("report", (lock) -> reports.countAsync());
		assertThat(count.join()).isZero();
	}

	static class WorkerNumber implements SmartLifecycle {

		private final Redlock redlock;

		private volatile LockHandle lock;

		WorkerNumber(Redlock redlock) {
			this.redlock = redlock;
		}

		@Override
		public void start() {
			this.lock = this.redlock.acquire("worker:1");
		}

		@Override
		public void stop() {
			try {
				this.lock.close();
			}
			finally {
				this.lock = null;
			}
		}

		@Override
		public boolean isRunning() {
			return this.lock != null;
		}

		@Override
		public int getPhase() {
			return 101;
		}

	}

}
