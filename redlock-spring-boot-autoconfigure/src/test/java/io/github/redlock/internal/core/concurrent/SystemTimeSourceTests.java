/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.concurrent;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link SystemTimeSource}. */
class SystemTimeSourceTests {

	private final SystemTimeSource time = new SystemTimeSource();

	@AfterEach
	void close() {
		this.time.close();
	}

	@Test
	void usesJvmClocks() {
		long before = System.nanoTime();
		assertThat(this.time.nanoTime() - before).isBetween(0L, Duration.ofMinutes(1).toNanos());
		assertThat(this.time.wallClockMicros() / 1000).isCloseTo(Instant.now().toEpochMilli(), Offset.offset(60_000L));
	}

	@Test
	void runsTaskOnDaemonThreadAfterEarlierTaskFails() throws Exception {
		CompletableFuture<Boolean> daemon = new CompletableFuture<>();
		this.time.schedule(0, () -> {
			throw new IllegalStateException("simulated failure");
		});
		this.time.schedule(1, () -> daemon
			.complete(Thread.currentThread().isDaemon() && Thread.currentThread().getName().equals("redlock-timer")));
		assertThat(daemon.get(1, TimeUnit.MINUTES)).isTrue();
	}

	@Test
	void repeatsOnlyTaskThatHasRunOutOfMemory() throws Exception {
		AtomicInteger broken = new AtomicInteger();
		AtomicInteger starved = new AtomicInteger();
		CompletableFuture<Integer> repeated = new CompletableFuture<>();
		this.time.schedule(0, () -> {
			broken.incrementAndGet();
			throw new IllegalStateException("simulated failure");
		});
		this.time.schedule(1, () -> {
			if (starved.incrementAndGet() == 1) {
				throw new InternalError(new OutOfMemoryError("simulated"));
			}
			repeated.complete(broken.get());
		});
		assertThat(repeated.get(20, TimeUnit.SECONDS)).isOne();
	}

	@Test
	void blockedWaiterTaskDoesNotDelayOtherTasks() throws Exception {
		CompletableFuture<Void> waiters = new CompletableFuture<>();
		CompletableFuture<String> extended = new CompletableFuture<>();
		try {
			this.time.scheduleForWaiter(0, waiters::join);
			this.time.scheduleForWaiter(0, () -> extended.complete("behind the waiter"));
			this.time.schedule(1, () -> extended.complete("in time"));
			assertThat(extended.get(1, TimeUnit.MINUTES)).isEqualTo("in time");
		}
		finally {
			waiters.complete(null);
		}
	}

	@Test
	void closeRejectsNewTasksWithoutInterruptingRunningTask() throws Exception {
		CompletableFuture<Void> busy = new CompletableFuture<>();
		CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
		CompletableFuture<Void> late = new CompletableFuture<>();
		this.time.schedule(0, () -> {
			busy.join();
			interrupted.complete(Thread.currentThread().isInterrupted());
		});
		this.time.close();
		this.time.schedule(0, () -> late.complete(null)).cancel();
		busy.complete(null);
		assertThat(interrupted.get(1, TimeUnit.MINUTES)).as("running task was interrupted").isFalse();
		assertThat(late).isNotDone();
	}

	@Test
	void cancelledTaskDoesNotRun() throws Exception {
		CompletableFuture<String> first = new CompletableFuture<>();
		CompletableFuture<Void> busy = new CompletableFuture<>();
		// Block the only timer thread so that the next task cannot run before it is
		// cancelled.
		this.time.schedule(0, busy::join);
		Cancellable cancelled = this.time.schedule(0, () -> first.complete("cancelled"));
		cancelled.cancel();
		this.time.schedule(1, () -> first.complete("other"));
		busy.complete(null);
		assertThat(first.get(1, TimeUnit.MINUTES)).isEqualTo("other");
	}

}
