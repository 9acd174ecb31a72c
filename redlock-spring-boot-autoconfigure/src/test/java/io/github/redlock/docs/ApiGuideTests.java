/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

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

}
