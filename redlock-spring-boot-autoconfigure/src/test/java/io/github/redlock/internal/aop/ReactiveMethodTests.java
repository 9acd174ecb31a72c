/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.ReactiveCurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.LogCapture;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Single;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests annotated methods that return a publisher. */
class ReactiveMethodTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final Duration HOUR = Duration.ofHours(1);

	/**
	 * The test state is static because the instance fields of a bean are not accessible
	 * through its proxy.
	 */
	private static Sinks.One<String> one;

	private static Sinks.Many<String> many;

	private static final AtomicInteger calls = new AtomicInteger();

	private static final List<LockHandle> seen = new ArrayList<>();

	private final FakeCluster cluster = new FakeCluster(3);

	private final Recorder recorder = new Recorder();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withBean(Redlock.class, () -> this.cluster.client((builder) -> builder.listener(this.recorder)))
		.withBean(Service.class);

	private interface BeanTest {

		void accept(Service bean) throws Exception;

	}

	@BeforeEach
	void reset() {
		one = Sinks.one();
		many = Sinks.many().unicast().onBackpressureBuffer();
		calls.set(0);
		seen.clear();
	}

	private void run(BeanTest test) {
		this.runner.run((context) -> {
			assertThat(context).hasNotFailed();
			test.accept(context.getBean(Service.class));
		});
	}

	private void settle() {
		this.cluster.time().advance(Duration.ofMillis(1));
	}

	private void assertReleasedOnce() {
		settle();
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(this.recorder.events("released")).hasSize(1);
		assertThat(this.cluster.time().scheduled()).isLessThanOrEqualTo(3);
	}

	private void holdElsewhere() {
		this.cluster.nodes().forEach((node) -> node.hold("a", "other-client", HOUR));
	}

	static class Service {

		private static <T> T called(T publisher) {
			calls.incrementAndGet();
			CurrentLock.assertLocked("a");
			return publisher;
		}

		@DistributedLock(key = "a", ttl = 9_000)
		public Mono<String> mono() {
			return called(ReactiveCurrentLock.get().doOnNext(seen::add).then(one.asMono()));
		}

		@DistributedLock(key = "a", ttl = 9_000)
		public Flux<String> flux() {
			return called(many.asFlux());
		}

		@DistributedLock(key = "a")
		public Mono<Void> empty() {
			return called(Mono.empty());
		}

		@DistributedLock(key = "a")
		public Mono<String> throwing() {
			throw called(new IllegalStateException("test failure"));
		}

		@DistributedLock(key = "#id")
		public Flux<String> keyed(String id) {
			return Flux.just(id);
		}

		@DistributedLock(key = "a", waitTime = 0, onContention = LockFailurePolicy.SKIP)
		public Flux<String> skipped() {
			return called(Flux.just("ran"));
		}

		@DistributedLock(key = "a", waitTime = 0, onContention = LockFailurePolicy.FALLBACK, fallback = "busy")
		public Mono<String> withFallback() {
			return called(Mono.just("ran"));
		}

		private Mono<String> busy(LockNotAcquiredException error) {
			return Mono.just("busy " + error.getReason());
		}

		@DistributedLock(key = "a", ttl = 9_000, onLost = LockLossPolicy.INTERRUPT)
		public Flux<String> cancelledOnLoss() {
			return called(many.asFlux());
		}

		@DistributedLock(key = "a", ttl = 9_000, onLost = LockLossPolicy.LOG)
		public Mono<String> loggedOnLoss() {
			return called(one.asMono());
		}

		@DistributedLock(key = "a")
		public Single<String> single() {
			return called(Single.fromPublisher(one.asMono()));
		}

		@DistributedLock(key = "a")
		public Completable completable() {
			return called(Completable.fromPublisher(one.asMono()));
		}

		@DistributedLock(key = "a")
		public Flowable<String> flowable() {
			return called(Flowable.fromPublisher(many.asFlux()));
		}

		@DistributedLock(key = "a")
		public Flow.Publisher<String> flowPublisher() {
			return called(JdkFlowAdapter.publisherToFlowPublisher(many.asFlux()));
		}

	}

	@Test
	void monoHoldsAndExtendsItsLockUntilItCompletes() {
		run((bean) -> {
			Mono<String> mono = bean.mono();
			settle();
			assertThat(this.cluster.node(0).log()).as("no acquisition before subscription")
				.doesNotContain("acquire [a]");
			CompletableFuture<String> result = mono.toFuture();
			this.cluster.time().advance(TTL.multipliedBy(5));
			assertThat(seen).hasSize(1);
			assertThat(seen.get(0).isValid()).isTrue();
			one.tryEmitValue("done");
			assertThat(result).as("completes after the release").isNotDone();
			settle();
			assertThat(result).isCompletedWithValue("done");
			assertReleasedOnce();
		});
	}

	@Test
	void everySubscriptionHasItsOwnLock() {
		run((bean) -> {
			Mono<String> mono = bean.mono();
			one.tryEmitValue("done");
			for (int i = 1; i <= 3; i++) {
				CompletableFuture<String> result = mono.toFuture();
				settle();
				settle();
				assertThat(result).isCompletedWithValue("done");
				assertThat(calls).hasValue(i);
			}
			assertThat(seen.stream().map(LockHandle::fencingToken)).doesNotHaveDuplicates().hasSize(3).isSorted();
		});
	}

	@Test
	void concurrentSubscriptionsExcludeEachOther() {
		run((bean) -> {
			Mono<String> mono = bean.mono();
			mono.subscribe();
			settle();
			CompletableFuture<String> second = mono.toFuture();
			this.cluster.time().advance(Duration.ofSeconds(5));
			assertThatExceptionOfType(ExecutionException.class).isThrownBy(second::get)
				.withCauseInstanceOf(LockNotAcquiredException.class);
			assertThat(calls).hasValue(1);
		});
	}

	@Test
	void fluxHoldsItsLockUntilItCompletes() {
		run((bean) -> {
			List<String> received = new ArrayList<>();
			CompletableFuture<List<String>> result = bean.flux().doOnNext(received::add).collectList().toFuture();
			settle();
			many.tryEmitNext("first");
			assertThat(received).as("elements are emitted before completion").containsExactly("first");
			this.cluster.time().advance(TTL.multipliedBy(3));
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			many.tryEmitNext("second");
			many.tryEmitComplete();
			settle();
			assertThat(result).isCompletedWithValue(List.of("first", "second"));
			assertReleasedOnce();
		});
	}

	@Test
	void releasesLockWhenMonoIsEmpty() {
		run((bean) -> {
			CompletableFuture<Void> result = bean.empty().toFuture();
			settle();
			settle();
			assertThat(result).isCompleted();
			assertReleasedOnce();
		});
	}

	@Test
	void propagatesErrorUnchanged() {
		run((bean) -> {
			CompletableFuture<String> result = bean.mono().toFuture();
			settle();
			IllegalStateException failure = new IllegalStateException("test failure");
			one.tryEmitError(failure);
			settle();
			assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get).havingCause().isSameAs(failure);
			assertReleasedOnce();
			result = bean.throwing().toFuture();
			settle();
			settle();
			assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
				.havingCause()
				.withMessage("test failure");
			assertThat(this.cluster.holding("a")).isZero();
		});
	}

	@Test
	void releasesLockWhenSubscriptionIsCanceled() {
		run((bean) -> {
			Disposable subscription = bean.flux().subscribe();
			settle();
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			subscription.dispose();
			assertThat(many.currentSubscriberCount()).isZero();
			assertReleasedOnce();
		});
	}

	@Test
	void cancelingWaitingSubscriptionLeavesNoLock() {
		holdElsewhere();
		run((bean) -> {
			Disposable subscription = bean.mono().subscribe();
			settle();
			subscription.dispose();
			this.cluster.nodes().forEach((node) -> node.delete("a"));
			this.cluster.time().advance(Duration.ofMinutes(1));
			assertThat(calls).hasValue(0);
			assertThat(this.cluster.holding("a")).isZero();
		});
	}

	/**
	 * This test cancels the subscription at different times between the lock request and
	 * the start of the locked method.
	 */
	@Test
	void cancelingDuringAcquisitionLeavesNoLock() {
		for (int micros = 0; micros < 400; micros += 20) {
			reset();
			int after = micros;
			this.cluster.nodes().forEach((node) -> node.latency(Duration.ofNanos(100_000), Duration.ofNanos(100_000)));
			run((bean) -> {
				Disposable subscription = bean.mono().subscribe();
				this.cluster.time().advance(Duration.ofNanos(after * 1000L));
				subscription.dispose();
				if (calls.get() > 0) {
					one.tryEmitValue("done");
				}
				this.cluster.time().advance(Duration.ofSeconds(1));
				assertThat(this.cluster.holding("a")).as("cancelled after %d us", after).isZero();
			});
		}
	}

	@Test
	void failsSubscriptionWhenKeyIsInvalid() {
		run((bean) -> {
			CompletableFuture<String> result = bean.keyed(" ").next().toFuture();
			assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
				.havingCause()
				.withMessageContaining("blank key");
		});
	}

	@Test
	void appliesContentionPolicy() {
		holdElsewhere();
		run((bean) -> {
			CompletableFuture<String> failed = bean.mono().toFuture();
			CompletableFuture<List<String>> skipped = bean.skipped().collectList().toFuture();
			CompletableFuture<String> fallback = bean.withFallback().toFuture();
			this.cluster.time().advance(Duration.ofSeconds(5));
			assertThatExceptionOfType(ExecutionException.class).isThrownBy(failed::get)
				.withCauseInstanceOf(LockNotAcquiredException.class);
			assertThat(skipped).isCompletedWithValue(List.of());
			assertThat(fallback).isCompletedWithValue("busy HELD");
			assertThat(calls).hasValue(0);
		});
	}

	private void lose() {
		settle();
		this.cluster.nodes().forEach(FakeLockNode::wipe);
		this.cluster.time().advance(TTL);
	}

	@Test
	void failsSubscriptionAfterWorkCompletesWhenLockWasLost() {
		run((bean) -> {
			CompletableFuture<String> result = bean.mono().toFuture();
			lose();
			assertThat(result).isNotDone();
			one.tryEmitValue("done");
			settle();
			assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
				.withCauseInstanceOf(LockLostException.class);
		});
	}

	@Test
	void addsLossAsSuppressedToPublisherError() {
		run((bean) -> {
			CompletableFuture<String> result = bean.mono().toFuture();
			lose();
			one.tryEmitError(new IllegalStateException("test failure"));
			settle();
			assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
				.havingCause()
				.withMessage("test failure")
				.satisfies((ex) -> assertThat(ex.getSuppressed()).hasAtLeastOneElementOfType(LockLostException.class));
		});
	}

	@Test
	void cancelsWorkWhenLockIsLostAndPolicyIsInterrupt() {
		run((bean) -> {
			CompletableFuture<List<String>> result = bean.cancelledOnLoss().collectList().toFuture();
			lose();
			settle();
			assertThat(many.currentSubscriberCount()).isZero();
			assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
				.withCauseInstanceOf(LockLostException.class);
		});
	}

	@Test
	void emitsResultWhenLockIsLostAndPolicyIsLog() {
		run((bean) -> {
			CompletableFuture<String> result = bean.loggedOnLoss().toFuture();
			lose();
			one.tryEmitValue("done");
			settle();
			assertThat(result).isCompletedWithValue("done");
		});
	}

	@Test
	void emitsResultWhenReleaseFails() {
		run((bean) -> {
			CompletableFuture<String> result = bean.mono().toFuture();
			settle();
			this.cluster.node(0).refuse(true);
			this.cluster.node(1).refuse(true);
			one.tryEmitValue("done");
			this.cluster.time().advance(Duration.ofSeconds(1));
			assertThat(result).isCompletedWithValue("done");
		});
	}

	@Test
	void holdsLockForRxJavaAndFlowPublishers() {
		run((bean) -> {
			assertHeldUntil(bean.single().toCompletionStage().toCompletableFuture());
			assertHeldUntil(bean.completable().toCompletionStage("nothing").toCompletableFuture());
			assertHeldUntil(bean.flowable().toList().toCompletionStage().toCompletableFuture());
			assertHeldUntil(JdkFlowAdapter.flowPublisherToFlux(bean.flowPublisher()).collectList().toFuture());
		});
	}

	private void assertHeldUntil(CompletableFuture<?> result) {
		settle();
		assertThat(this.cluster.holding("a")).isEqualTo(3);
		one.tryEmitValue("done");
		many.tryEmitComplete();
		settle();
		assertThat(result).isCompleted();
		assertThat(this.cluster.holding("a")).isZero();
		reset();
	}

	record DetachedWork(CompletableFuture<String> future) {
	}

	static class Outer {

		private final Service inner;

		Outer(Service inner) {
			this.inner = inner;
		}

		@DistributedLock(key = "a", ttl = 9_000)
		public Mono<String> nested() {
			return this.inner.mono();
		}

		@DistributedLock(key = "a", ttl = 9_000)
		public Mono<DetachedWork> startDetachedWork() {
			return Mono.deferContextual(
					(context) -> Mono.just(new DetachedWork(this.inner.mono().contextWrite(context).toFuture())));
		}

	}

	@Test
	void nestedMethodReentersLockFromReactorContext() {
		this.runner.withBean(Outer.class).run((context) -> {
			CompletableFuture<String> result = context.getBean(Outer.class).nested().toFuture();
			settle();
			one.tryEmitValue("done");
			settle();
			assertThat(result).isCompletedWithValue("done");
			assertThat(this.recorder.events("acquired")).hasSize(1);
			assertReleasedOnce();
		});
	}

	@Test
	void nestedWorkKeepsLockWhenItOutlivesItsCaller() {
		this.runner.withBean(Outer.class).run((context) -> {
			CompletableFuture<DetachedWork> outer = context.getBean(Outer.class).startDetachedWork().toFuture();
			settle();
			CompletableFuture<String> result = outer.join().future();
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			one.tryEmitValue("done");
			assertReleasedOnce();
			assertThat(result).isCompletedWithValue("done");
		});
	}

	@Test
	void canceledSingleValuedWorkFinishesUnderItsLock() {
		run((bean) -> {
			List<Supplier<Runnable>> calls = List.of(() -> bean.mono().subscribe()::dispose,
					() -> bean.single().subscribe()::dispose, () -> bean.completable().subscribe()::dispose);
			for (Supplier<Runnable> call : calls) {
				reset();
				Runnable cancel = call.get();
				settle();
				cancel.run();
				this.cluster.time().advance(TTL.minusSeconds(1));
				assertThat(one.currentSubscriberCount()).isOne();
				assertThat(this.cluster.holding("a")).isEqualTo(3);
				one.tryEmitValue("done");
				settle();
				assertThat(this.cluster.holding("a")).isZero();
			}
			this.cluster.time().advance(HOUR);
			assertThat(this.recorder.events("lost")).isEmpty();
		});
	}

	@Test
	void canceledMonoLosesItsLockAfterOneFurtherTtl() {
		run((bean) -> {
			Disposable subscription = bean.mono().subscribe();
			settle();
			subscription.dispose();
			this.cluster.time().advance(TTL.plusMillis(1));
			assertThat(one.currentSubscriberCount()).isZero();
			assertThat(this.cluster.holding("a")).isZero();
			assertThat(this.recorder.events("lost")).hasSize(1);
		});
	}

	@Test
	void logsFailureOfCanceledMono() {
		run((bean) -> {
			Disposable subscription = bean.mono().subscribe();
			settle();
			subscription.dispose();
			assertThat(LogCapture.during(() -> {
				one.tryEmitError(new IllegalStateException("test failure"));
				settle();
			})).singleElement().asString().contains("mono()", "failed after its subscriber had canceled");
		});
	}

	@Test
	void currentLockFailsOutsideLockedPublisher() {
		CompletableFuture<LockHandle> result = ReactiveCurrentLock.get().toFuture();
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
			.havingCause()
			.withMessageContaining("self-invocation");
	}

	static class RxOuter {

		private final Service inner;

		RxOuter(Service inner) {
			this.inner = inner;
		}

		@DistributedLock(key = "a")
		public Single<String> nested() {
			return this.inner.single();
		}

	}

	/**
	 * RxJava does not propagate the Reactor context, which reactive methods need in order
	 * to reenter a lock. Running on the same thread as the lock holder is not sufficient.
	 */
	@Test
	void nestedRxJavaMethodDoesNotReenter() {
		this.runner.withBean(RxOuter.class).run((context) -> {
			CompletableFuture<String> result = context.getBean(RxOuter.class)
				.nested()
				.toCompletionStage()
				.toCompletableFuture();
			one.tryEmitValue("done");
			this.cluster.time().advance(Duration.ofSeconds(5));
			assertThat(result).failsWithin(Duration.ZERO)
				.withThrowableThat()
				.withCauseInstanceOf(LockNotAcquiredException.class);
		});
	}

}
