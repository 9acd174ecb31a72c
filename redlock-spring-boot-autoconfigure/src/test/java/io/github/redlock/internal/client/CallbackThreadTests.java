/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.RedlockListener;
import io.github.redlock.event.RedlockEvent;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that application code never runs on the timer thread, even if the callback
 * executor rejects tasks or runs them inline. The test thread acts as the timer and
 * delivers the node responses.
 */
@Timeout(60)
class CallbackThreadTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final Duration TICK = Duration.ofMillis(1);

	private final FakeCluster cluster = new FakeCluster(3);

	/** The threads on which application code ran. */
	private final BlockingQueue<Thread> ranOn = new LinkedBlockingQueue<>();

	private final List<DefaultRedlock> clients = new ArrayList<>();

	@AfterEach
	void close() {
		this.clients.forEach(DefaultRedlock::close);
	}

	/**
	 * A named executor that misbehaves by throwing an exception or by running tasks on
	 * the calling thread.
	 */
	private record FaultyExecutor(String name, Executor executor) {

		@Override
		public String toString() {
			return this.name;
		}

	}

	/** A scenario that causes application code to run. */
	private record Scenario(String name, UserCode code) {

		@Override
		public String toString() {
			return this.name;
		}

	}

	@FunctionalInterface
	private interface UserCode {

		void attach(CallbackThreadTests test, DefaultRedlock redlock);

	}

	private static FaultyExecutor throwing(FailureSupplier error) {
		return new FaultyExecutor("throws " + error.get().getClass().getSimpleName(), (task) -> {
			Throwable thrown = error.get();
			if (thrown instanceof Error fatal) {
				throw fatal;
			}
			throw (RuntimeException) thrown;
		});
	}

	@FunctionalInterface
	private interface FailureSupplier {

		Throwable get();

	}

	private static List<FaultyExecutor> faultyExecutors() {
		return List.of(throwing(() -> new RejectedExecutionException("full")),
				throwing(() -> new IllegalStateException("not running")),
				throwing(() -> new OutOfMemoryError("unable to create native thread")),
				throwing(StackOverflowError::new),
				new FaultyExecutor("runs the task on the calling thread", Runnable::run),
				new FaultyExecutor("runs the task on the calling thread and throws", (task) -> {
					task.run();
					throw new RejectedExecutionException("too late");
				}), new FaultyExecutor("accepts the task and throws", (task) -> {
					new Thread(task, "executor").start();
					throw new StackOverflowError();
				}));
	}

	private static List<Scenario> scenarios() {
		List<Scenario> scenarios = new ArrayList<>();
		scenarios.add(new Scenario("lost", (test, redlock) -> {
			redlock.acquire("a", TTL).lost().thenRun(test::userCode);
			test.advance(TTL);
		}));
		scenarios.add(new Scenario("whenIdle", (test, redlock) -> {
			LockHandle lock = redlock.acquire("a", TTL);
			redlock.active().whenIdle().thenRun(test::userCode);
			lock.releaseAsync();
			test.advance(TICK);
		}));
		scenarios.add(new Scenario("acquireAsync", (test, redlock) -> {
			redlock.acquireAsync("a", TTL).thenRun(test::userCode);
			test.advance(TICK);
		}));
		scenarios.add(new Scenario("acquireAsync that fails", (test, redlock) -> {
			test.holdOnAllNodes();
			redlock.acquireAsync("a", TTL).whenComplete((lock, error) -> test.userCode());
			test.advance(Duration.ofSeconds(3));
		}));
		scenarios.add(new Scenario("tryAcquireAsync", (test, redlock) -> {
			redlock.tryAcquireAsync("a", LockOptions.defaults().withTtl(TTL)).thenRun(test::userCode);
			test.advance(TICK);
		}));
		scenarios.add(new Scenario("dependent stage without an executor", (test, redlock) -> {
			redlock.acquireAsync("a", TTL).thenRunAsync(test::userCode);
			test.advance(TICK);
		}));
		scenarios.add(new Scenario("callback of usingAsync", (test, redlock) -> {
			redlock.usingAsync("a", TTL, (lock) -> {
				test.userCode();
				return new CompletableFuture<>();
			});
			test.advance(TICK);
		}));
		scenarios.add(new Scenario("result of usingAsync", (test, redlock) -> {
			CompletableFuture<String> work = new CompletableFuture<>();
			CompletableFuture<Void> started = new CompletableFuture<>();
			redlock.usingAsync("a", TTL, (lock) -> {
				started.completeAsync(() -> null);
				return work;
			}).thenRun(test::userCode);
			test.advance(TICK);
			started.join();
			Awaitility.await().pollInterval(TICK).until(() -> work.getNumberOfDependents() > 0);
			work.complete("done");
			test.advance(TICK);
		}));
		scenarios.add(new Scenario("extendAsync", (test, redlock) -> {
			redlock.acquire("a", TTL).extendAsync(TTL).thenRun(test::userCode);
			test.advance(TICK);
		}));
		scenarios.add(new Scenario("extendAsync of a lost lock", (test, redlock) -> {
			CompletableFuture<LockHandle> extension = redlock.acquire("a", TTL).extendAsync(TTL);
			extension.whenComplete((lock, error) -> test.userCode());
			test.cluster.nodes().forEach(FakeLockNode::wipe);
			test.advance(TTL);
		}));
		scenarios.add(new Scenario("releaseAsync", (test, redlock) -> {
			redlock.acquire("a", TTL).releaseAsync().thenRun(test::userCode);
			test.advance(TICK);
		}));
		return scenarios;
	}

	private static List<Scenario> events() {
		List<Scenario> events = new ArrayList<>();
		events.add(new Scenario("acquired", (test, redlock) -> redlock.acquire("a", TTL)));
		events.add(new Scenario("acquireFailed", (test, redlock) -> {
			test.holdOnAllNodes();
			redlock.tryAcquire("a", LockOptions.defaults().withTtl(TTL));
		}));
		events.add(new Scenario("extended", (test, redlock) -> redlock.acquire("a", TTL).extend(TTL)));
		events.add(new Scenario("lost", (test, redlock) -> {
			redlock.acquire("a", TTL);
			test.advance(TTL);
		}));
		events.add(new Scenario("released", (test, redlock) -> redlock.acquire("a", TTL).release()));
		events.add(new Scenario("releaseFailed", (test, redlock) -> {
			LockHandle lock = redlock.acquire("a", TTL);
			test.cluster.nodes().forEach((node) -> node.refuse(true));
			lock.releaseAsync();
			test.advance(TICK);
		}));
		events.add(new Scenario("nodeError", (test, redlock) -> {
			test.cluster.node(0).failWith(new IllegalStateException("OOM"));
			redlock.acquire("a", TTL);
			test.advance(TICK);
		}));
		events.add(new Scenario("nodeDown", (test, redlock) -> {
			test.cluster.node(0).refuse(true);
			redlock.acquire("a", TTL);
			test.advance(TICK);
		}));
		events.add(new Scenario("nodeUp", (test, redlock) -> {
			test.cluster.node(0).refuse(true);
			redlock.acquire("a", TTL);
			test.advance(TICK);
			test.cluster.node(0).refuse(false);
			test.advance(TTL);
		}));
		return events;
	}

	private static Stream<Arguments> callbackScenarios() {
		return combine(scenarios());
	}

	private static Stream<Arguments> eventScenarios() {
		return combine(events());
	}

	private static Stream<Arguments> combine(Collection<Scenario> scenarios) {
		return faultyExecutors().stream()
			.flatMap((faulty) -> scenarios.stream().map((scenario) -> Arguments.of(faulty, scenario)));
	}

	private void userCode() {
		this.ranOn.add(Thread.currentThread());
	}

	private void holdOnAllNodes() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", Duration.ofHours(1)));
	}

	private void advance(Duration duration) {
		this.cluster.time().advance(duration);
	}

	private DefaultRedlock client(FaultyExecutor faulty, Consumer<DefaultRedlockBuilder> customizer) {
		this.cluster.time().setCallbacks((task) -> new Thread(task, "callback").start());
		DefaultRedlock redlock = this.cluster.client((builder) -> {
			builder.callbackExecutor(faulty.executor());
			customizer.accept(builder);
		});
		this.clients.add(redlock);
		return redlock;
	}

	private void assertRanOnceOnAnotherThread() throws InterruptedException {
		Thread thread = this.ranOn.poll(20, TimeUnit.SECONDS);
		assertThat(thread).isNotNull().isNotSameAs(Thread.currentThread());
		assertThat(thread.getName()).matches("callback|executor");
		assertThat(this.ranOn).isEmpty();
	}

	@ParameterizedTest(name = "{1}, executor {0}")
	@MethodSource("callbackScenarios")
	void userCodeNeverRunsOnTimerThread(FaultyExecutor faulty, Scenario scenario) throws Exception {
		DefaultRedlock redlock = client(faulty, (builder) -> {
		});
		scenario.code().attach(this, redlock);
		assertRanOnceOnAnotherThread();
	}

	@ParameterizedTest(name = "{1}, executor {0}")
	@MethodSource("eventScenarios")
	void listenerNeverRunsOnTimerThread(FaultyExecutor faulty, Scenario event) throws Exception {
		DefaultRedlock redlock = client(faulty,
				(builder) -> builder.listener(new SingleEventListener(this, event.name(), new AtomicReference<>())));
		event.code().attach(this, redlock);
		assertRanOnceOnAnotherThread();
	}

	/**
	 * A listener that runs application code for the first event of one kind. Later events
	 * are ignored, because a failing node can cause several errors.
	 */
	private record SingleEventListener(CallbackThreadTests test, String kind,
			AtomicReference<RedlockEvent> first) implements RedlockListener {

		@Override
		public void onEvent(RedlockEvent event) {
			if (Recorder.describe(event).startsWith(this.kind + " ")
					&& (this.first.compareAndSet(null, event) || this.first.get() == event)) {
				this.test.userCode();
			}
		}

	}

}
