/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.sample.demo.EventLog.Level;

import org.springframework.stereotype.Component;

/**
 * Holds a lock for a given time so that the page can show automatic renewal and waiting
 * callers.
 */
@Component
@ConditionalOnDemo
class LockHoldScenario {

	private static final int MAX_WORKERS = 20;

	private static final Duration TTL = Duration.ofSeconds(3);

	private static final LockOptions OPTIONS = LockOptions.builder().ttl(TTL).waitTime(Duration.ofMinutes(10)).build();

	private static final int POLL_MILLIS = 50;

	private final Redlock redlock;

	private final DemoExecutor executor;

	private final EventLog log;

	private final AtomicInteger activeWorkers = new AtomicInteger();

	private final AtomicInteger workerIds = new AtomicInteger();

	LockHoldScenario(Redlock redlock, DemoExecutor executor, EventLog log) {
		this.redlock = redlock;
		this.executor = executor;
		this.log = log;
	}

	/**
	 * Start a background task that acquires the lock, holds it, and then releases it.
	 * @throws DemoConflictException if too many tasks are already running
	 */
	void start(String resource, int seconds) {
		if (this.activeWorkers.incrementAndGet() > MAX_WORKERS) {
			this.activeWorkers.decrementAndGet();
			throw new DemoConflictException(
					"The limit of " + MAX_WORKERS + " concurrent lock requests has been reached. Try again later.");
		}
		this.executor.run("worker-" + this.workerIds.incrementAndGet(), () -> {
			try {
				hold(resource, Duration.ofSeconds(seconds));
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
			catch (RedlockException | IllegalArgumentException ex) {
				this.log.add(Level.WARNING, resource + ": " + ex.getMessage());
			}
			finally {
				this.activeWorkers.decrementAndGet();
			}
		});
	}

	private void hold(String resource, Duration time) throws InterruptedException {
		this.redlock.runChecked(resource, OPTIONS, (lock) -> {
			this.log.add(Level.INFO, "Acquired " + resource + ", token " + lock.fencingToken());
			long start = System.nanoTime();
			while (lock.isValid() && System.nanoTime() - start < time.toNanos()) {
				Thread.sleep(POLL_MILLIS);
			}
		});
		this.log.add(Level.INFO, "Released " + resource);
	}

}
