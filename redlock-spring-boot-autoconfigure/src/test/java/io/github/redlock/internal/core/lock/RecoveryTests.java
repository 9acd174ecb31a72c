/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.RedlockException;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.internal.core.concurrent.Threads;
import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.quorum.ManagedNode;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.scope.ThreadScopes;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** Tests for {@link Recovery}, and for the steps that it completes. */
class RecoveryTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final LockOptions WAITING = LockOptions.builder()
		.ttl(TTL)
		.autoExtend(true)
		.waitTime(Duration.ofMinutes(1))
		.build();

	/** Each use of a clock, a timer or a thread stands for an allocation that fails. */
	@ParameterizedTest
	@CsvSource({ "0, false", "3, false", "0, true", "3, true" })
	void lockingResumesWhicheverStepRunsOutOfMemory(int seconds, boolean virtualThread) {
		LogCapture.during(() -> {
			int step = 0;
			Application application;
			do {
				application = new Application(virtualThread);
				application.heap.fillAt(++step, Duration.ofSeconds(seconds));
				application.work();
				assertThatNoException().as("after a failure of step %d", step).isThrownBy(application::verify);
			}
			while (application.heap.hasFailed);
			assertThat(step).isGreaterThan(50);
		});
	}

	@Test
	void clearedReferenceDisturbsNoCall() {
		Application application = new Application(false);
		application.heap.clearsReferences = true;
		assertThat(LogCapture.during(application::work)).isEmpty();
		assertThat(application.failures).isZero();
		application.verify();
		assertThat(application.events.events("lost")).isEmpty();
	}

	@Test
	void orphanedLockIsRenewedUntilItsWorkHasEnded() {
		Application application = new Application(false);
		application.redlock.run("a", WAITING, (outer) -> {
			try {
				application.redlock.run("a", WAITING, (_) -> {
					throw new OutOfMemoryError("simulated");
				});
			}
			catch (OutOfMemoryError _) {
				application.heap.pass(TTL.multipliedBy(2));
			}
			outer.ensureValid();
		});
		assertThat(application.cluster.holding("a")).isZero();
		application.verify();
		assertThat(application.events.events("lost")).isEmpty();
	}

	@Test
	void errorOfWorkDoesNotEndLockThatTransactionKeeps() {
		Application application = new Application(false);
		AtomicReference<LockScope> kept = new AtomicReference<>();
		assertThatExceptionOfType(OutOfMemoryError.class)
			.isThrownBy(() -> application.redlock.run("a", WAITING, (_) -> {
				kept.set(ThreadScopes.get().stack().scopes().getFirst());
				kept.get().addReference();
				throw new OutOfMemoryError("Requested array size exceeds VM limit");
			}));
		application.heap.pass(TTL.multipliedBy(2));
		assertThat(kept.get().handle().isValid()).isTrue();
		assertThat(kept.get().startRelease().await()).isNull();
	}

	@Test
	void clientWithRealTimersCleansUp() {
		try (DefaultRedlock redlock = TestClients.builder()
			.nodes(new InMemoryNodes(System::nanoTime).newNodes())
			.assemble()) {
			DefaultLockHandle lock = (DefaultLockHandle) redlock.acquire("a");
			lock.state().orphan();
			assertThat(lock.lost()).succeedsWithin(Duration.ofSeconds(20));
		}
	}

	private static final class Application {

		private final FakeCluster cluster = new FakeCluster(1);

		private final FakeCluster.Recorder events = new FakeCluster.Recorder();

		private final Heap heap = new Heap(this.cluster.time());

		private final DefaultRedlock redlock = this.cluster
			.client((builder) -> builder.time(this.heap).listener(this.events));

		private final DefaultRedlock rival = this.cluster.client();

		private final LockHandle held = this.redlock.acquire("held", WAITING);

		private final List<CompletableFuture<?>> calls = new ArrayList<>();

		private int failures;

		private Application(boolean virtualThread) {
			this.heap.relayed = virtualThread;
			this.cluster.node(0).latency(Duration.ofMillis(1), Duration.ofMillis(1));
			new Recovery(LockFixtures.contextOf(this.redlock), this.heap::softReference).start();
		}

		/** Wait for a rival, hand the lock to a waiter, release it, and renew another. */
		private void work() {
			LockHandle first = this.rival.acquire("a", WAITING);
			this.cluster.time().schedule(Duration.ofMillis(20).toNanos(), () -> {
				var _ = first.releaseAsync();
			});
			attempt(() -> this.redlock.run("a", WAITING, (_) -> {
				CompletableFuture<LockHandle> waiter = this.redlock.acquireAsync(List.of("a"), WAITING);
				this.calls.add(waiter);
				// Close the handle on another task, because that call blocks.
				var _ = waiter.thenAccept((lock) -> this.cluster.time().schedule(0, () -> attempt(lock::close)));
			}));
			this.heap.pass(TTL.dividedBy(2));
			this.heap.remainingSteps = 0;
		}

		private void attempt(Runnable call) {
			try {
				call.run();
			}
			catch (OutOfMemoryError | RedlockException _) {
				this.failures++;
			}
		}

		private void verify() {
			this.heap.pass(TTL.multipliedBy(2));
			assertThat(this.calls).allMatch(CompletableFuture::isDone);
			assertThat(this.redlock.active().countWaiting()).as("waiters").isZero();
			assertThat(this.redlock.held()).containsExactly(this.held);
			assertThat(this.held.isValid()).isTrue();
			assertThat(this.cluster.holding("a")).as("keys").isZero();
			this.redlock.run("a", WAITING.toBuilder().waitTime(Duration.ofSeconds(1)).build(),
					(_) -> assertThat(this.cluster.holding("a")).isOne());
			this.heap.pass(Duration.ofMillis(1));
			assertThat(this.events.events().getLast()).isEqualTo("released [a] true");
		}

	}

	/** Fails each step for a while, and repeats timer tasks as the real timers do. */
	private static final class Heap implements TimeSource, Threads {

		private static final StackWalker CALLERS = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

		private final VirtualTime time;

		private Reference<Object> reference = new SoftReference<>(this);

		private int remainingSteps;

		private Duration fullFor = Duration.ZERO;

		private Duration fullUntil = Duration.ZERO;

		private boolean hasFailed;

		private boolean clearsReferences;

		private boolean relayed;

		private Heap(VirtualTime time) {
			this.time = time;
		}

		private void fillAt(int step, Duration duration) {
			this.remainingSteps = step;
			this.fullFor = duration;
		}

		private Reference<Object> softReference(Object referent) {
			allocate();
			this.reference = new SoftReference<>(referent);
			return this.reference;
		}

		private void allocate() {
			boolean fills = --this.remainingSteps == 0;
			if (fills) {
				this.fullUntil = this.time.elapsed().plus(this.fullFor);
			}
			if (fills || isFull()) {
				this.hasFailed = true;
				this.reference.clear();
				throw new OutOfMemoryError("simulated");
			}
		}

		private boolean isFull() {
			return this.time.elapsed().compareTo(this.fullUntil) < 0;
		}

		private void pass(Duration duration) {
			boolean[] elapsed = new boolean[1];
			this.time.schedule(duration.toNanos(), () -> elapsed[0] = true);
			awaitUntil(() -> elapsed[0]);
		}

		@Override
		public long nanoTime() {
			// Between a reply and its vote, the clock is read, but nothing is allocated.
			boolean due = this.remainingSteps == 1 || isFull();
			if (!due || !CALLERS.getCallerClass().getPackage().equals(ManagedNode.class.getPackage())) {
				allocate();
			}
			return this.time.nanoTime();
		}

		@Override
		public long wallClockMicros() {
			allocate();
			return this.time.wallClockMicros();
		}

		@Override
		public Cancellable schedule(long delayNanos, Runnable task) {
			allocate();
			return this.time.schedule(delayNanos, () -> runOrRepeat(task));
		}

		private void runOrRepeat(Runnable task) {
			try {
				if (this.clearsReferences) {
					this.reference.clear();
				}
				task.run();
			}
			catch (OutOfMemoryError _) {
				this.time.schedule(Duration.ofMillis(100).toNanos(), () -> runOrRepeat(task));
			}
		}

		@Override
		public void execute(Runnable task) {
			allocate();
			this.time.execute(task);
		}

		@Override
		public BooleanSupplier watchReachability(Object object) {
			allocate();
			return () -> false;
		}

		@Override
		public boolean isRelayed() {
			return this.relayed;
		}

		@Override
		public void awaitUntil(BooleanSupplier condition) {
			while (!condition.getAsBoolean()) {
				try {
					this.time.awaitUntil(condition);
				}
				catch (OutOfMemoryError _) {
					// The error has ended the task of another thread.
				}
				catch (InterruptedException ex) {
					throw new IllegalStateException(ex);
				}
			}
		}

		@Override
		public void wake(Thread thread) {
		}

	}

}
