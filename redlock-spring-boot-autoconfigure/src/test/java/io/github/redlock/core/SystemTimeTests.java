package io.github.redlock.core;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.github.redlock.spi.TimeSource.Cancellable;
import io.github.redlock.testing.VirtualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The clocks and the timer of production. */
class SystemTimeTests {

	private final SystemTime time = new SystemTime();

	@AfterEach
	void close() {
		this.time.close();
	}

	@Test
	void clocksAreThoseOfTheJvm() {
		long before = System.nanoTime();
		assertThat(this.time.nanoTime() - before).isBetween(0L, Duration.ofMinutes(1).toNanos());
		assertThat(this.time.wallClockMicros() / 1000).isCloseTo(Instant.now().toEpochMilli(),
				org.assertj.core.data.Offset.offset(60_000L));
	}

	@Test
	void taskRunsOnADaemonThreadEvenAfterOneThatFailed() throws Exception {
		CompletableFuture<Boolean> daemon = new CompletableFuture<>();
		this.time.schedule(0, () -> {
			throw new IllegalStateException("as intended");
		});
		this.time.schedule(1, () -> daemon
			.complete(Thread.currentThread().isDaemon() && Thread.currentThread().getName().equals("redlock-timer")));
		assertThat(this.time.await(daemon.orTimeout(1, TimeUnit.MINUTES))).isTrue();
	}

	@Test
	void taskDoesNotWaitForThoseOfWaiters() throws Exception {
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

	/** Else each would be sent by itself, with a call of the system for each. */
	@Test
	void tasksThatMayComeEarlierRunAtTheSameTime() {
		for (long at : new long[] { 1000, 1001, 1099 }) {
			assertThat(at - SystemTime.earlier(at, 100)).isEqualTo(1000);
		}
		assertThat(-1 - SystemTime.earlier(-1, 100)).as("the clock may begin below zero").isEqualTo(-100);
		assertThat(SystemTime.earlier(1001, 0)).as("may not be early").isZero();
	}

	@Test
	void tasksThatAreDueTogetherShareATimerAndAreCancelledOneByOne() {
		VirtualTime virtual = new VirtualTime();
		TimerBatches batches = new TimerBatches(virtual, Runnable::run);
		long at = virtual.nanoTime() + 10;
		List<Integer> ran = new ArrayList<>();
		List<Cancellable> tasks = IntStream.range(0, 3).mapToObj((i) -> batches.add(at, () -> ran.add(i))).toList();
		assertThat(virtual.scheduled()).isOne();
		tasks.get(1).cancel();
		tasks.get(1).cancel();
		virtual.advance(Duration.ofNanos(10));
		batches.add(at, () -> ran.add(3));
		tasks.get(0).cancel();
		virtual.advance(Duration.ZERO);
		assertThat(ran).as("the last one came when its batch was over").containsExactly(0, 2, 3);
	}

	/**
	 * Locks with a ttl of days, released at once.
	 */
	@Test
	void cancelledTasksLeaveAtMostOneTimerBehind() {
		VirtualTime virtual = new VirtualTime();
		TimerBatches batches = new TimerBatches(virtual, Runnable::run);
		for (int i = 0; i < 100; i += 2) {
			Cancellable first = batches.add(virtual.nanoTime() + i, Thread::onSpinWait);
			batches.add(virtual.nanoTime() + i + 1, Thread::onSpinWait).cancel();
			first.cancel();
		}
		assertThat(virtual.scheduled()).isOne();
	}

	@Test
	void nothingRunsAfterTheEnd() throws Exception {
		CompletableFuture<Void> busy = new CompletableFuture<>();
		CompletableFuture<Boolean> ended = new CompletableFuture<>();
		CompletableFuture<Void> late = new CompletableFuture<>();
		this.time.schedule(0, () -> {
			busy.join();
			ended.complete(Thread.currentThread().isInterrupted());
		});
		this.time.close();
		this.time.schedule(0, () -> late.complete(null)).cancel();
		busy.complete(null);
		assertThat(ended.get(1, TimeUnit.MINUTES)).as("what runs is left alone").isFalse();
		assertThat(late).isNotDone();
	}

	@Test
	void cancelledTaskDoesNotRun() throws Exception {
		CompletableFuture<String> first = new CompletableFuture<>();
		CompletableFuture<Void> busy = new CompletableFuture<>();
		// The one thread is busy until the task is cancelled.
		this.time.schedule(0, busy::join);
		Cancellable cancelled = this.time.schedule(0, () -> first.complete("cancelled"));
		cancelled.cancel();
		this.time.schedule(1, () -> first.complete("other"));
		busy.complete(null);
		assertThat(first.get(1, TimeUnit.MINUTES)).isEqualTo("other");
	}

}
