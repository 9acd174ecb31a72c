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
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.internal.scope.SingleResultContract;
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
import reactor.util.context.ContextView;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests annotated methods that return a publisher. */
class ReactiveMethodTests extends SingleResultContract implements AnnotatedMethodContract {

	/**
	 * The test state is static because the instance fields of a bean are not accessible
	 * through its proxy.
	 */
	private static Sinks.One<String> one;

	private static Sinks.Many<String> many;

	private static final AtomicInteger calls = new AtomicInteger();

	private static final List<LockHandle> seen = new ArrayList<>();

	@BeforeEach
	void reset() {
		one = Sinks.one();
		many = Sinks.many().unicast().onBackpressureBuffer();
		calls.set(0);
		seen.clear();
	}

	@Override
	protected CompletableFuture<String> start(Variant variant, AsyncWork work) throws Exception {
		return Methods.invoke(bean(MonoMethods.class), variant, work).toFuture();
	}

	private Service service() {
		return bean(Service.class);
	}

	/**
	 * Start the work, and verify that the thread and the Reactor context expose its lock.
	 */
	static Mono<String> toMono(AsyncWork work) {
		CurrentLock.assertLocked("a");
		LockHandle lock = CurrentLock.get();
		return ReactiveCurrentLock.get()
			.doOnNext((current) -> assertThat(current).isSameAs(lock))
			.then(Mono.fromFuture(work.apply(lock)));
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
	void doesNotAcquireLockBeforeSubscription() {
		service().mono();
		settle();
		assertThat(this.cluster.node(0).log()).doesNotContain("acquire [a]");
	}

	@Test
	void everySubscriptionHasItsOwnLock() {
		Mono<String> mono = service().mono();
		one.tryEmitValue("done");
		for (int i = 1; i <= 3; i++) {
			CompletableFuture<String> result = mono.toFuture();
			settle();
			settle();
			assertThat(result).isCompletedWithValue("done");
			assertThat(calls).hasValue(i);
		}
		assertThat(seen.stream().map(LockHandle::fencingToken)).doesNotHaveDuplicates().hasSize(3).isSorted();
	}

	@Test
	void concurrentSubscriptionsExcludeEachOther() {
		Mono<String> mono = service().mono();
		mono.subscribe();
		settle();
		CompletableFuture<String> second = mono.toFuture();
		advance(Duration.ofSeconds(5));
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(second::get)
			.withCauseInstanceOf(LockNotAcquiredException.class);
		assertThat(calls).hasValue(1);
	}

	@Test
	void fluxHoldsItsLockUntilItCompletes() {
		List<String> received = new ArrayList<>();
		CompletableFuture<List<String>> result = service().flux().doOnNext(received::add).collectList().toFuture();
		settle();
		many.tryEmitNext("first");
		assertThat(received).as("elements are emitted before completion").containsExactly("first");
		advance(TTL.multipliedBy(3));
		assertThat(this.cluster.holding("a")).isEqualTo(3);
		many.tryEmitNext("second");
		many.tryEmitComplete();
		settle();
		assertThat(result).isCompletedWithValue(List.of("first", "second"));
		assertReleasedOnce();
	}

	@Test
	void releasesLockWhenSubscriptionIsCanceled() {
		Disposable subscription = service().flux().subscribe();
		settle();
		assertThat(this.cluster.holding("a")).isEqualTo(3);
		subscription.dispose();
		assertThat(many.currentSubscriberCount()).isZero();
		assertReleasedOnce();
	}

	/**
	 * This test cancels the subscription at different times between the lock request and
	 * the start of the locked method.
	 */
	@Test
	void cancelingDuringAcquisitionLeavesNoLock() {
		for (int micros = 0; micros < 400; micros += 20) {
			reset();
			this.cluster.nodes().forEach((node) -> node.latency(Duration.ofNanos(100_000), Duration.ofNanos(100_000)));
			Disposable subscription = service().mono().subscribe();
			advance(Duration.ofNanos(micros * 1000L));
			subscription.dispose();
			if (calls.get() > 0) {
				one.tryEmitValue("done");
			}
			advance(Duration.ofSeconds(1));
			assertThat(this.cluster.holding("a")).as("cancelled after %d us", micros).isZero();
		}
	}

	@Test
	void holdsLockForRxJavaAndFlowPublishers() {
		assertHeldUntil(service().single().toCompletionStage().toCompletableFuture());
		assertHeldUntil(service().completable().toCompletionStage("nothing").toCompletableFuture());
		assertHeldUntil(service().flowable().toList().toCompletionStage().toCompletableFuture());
		assertHeldUntil(JdkFlowAdapter.flowPublisherToFlux(service().flowPublisher()).collectList().toFuture());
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

		@DistributedLock(key = "#resource")
		public Mono<String> around(String resource, Mono<String> work) {
			return work;
		}

		@DistributedLock(key = "a", ttl = 9_000)
		public Mono<ContextView> copyContext() {
			return Mono.deferContextual(Mono::just);
		}

		@DistributedLock(key = "a", ttl = 9_000)
		public Mono<DetachedWork> startDetachedWork() {
			return Mono.deferContextual(
					(context) -> Mono.just(new DetachedWork(this.inner.mono().contextWrite(context).toFuture())));
		}

	}

	@Test
	void nestedMethodReentersLockFromReactorContext() {
		CompletableFuture<String> result = bean(Outer.class, Service.class).nested().toFuture();
		settle();
		one.tryEmitValue("done");
		settle();
		assertThat(result).isCompletedWithValue("done");
		assertThat(this.recorder.events("acquired")).hasSize(1);
		assertReleasedOnce();
	}

	@Test
	void nestedMethodReentersLockBeyondAnotherLock() {
		Outer outer = bean(Outer.class, Service.class);
		Mono<String> innermost = ReactiveCurrentLock.assertLocked("a", "b")
			.then(ReactiveCurrentLock.get())
			.map((lock) -> lock.resources().get(0));
		CompletableFuture<String> result = outer.around("a", outer.around("b", outer.around("a", innermost)))
			.toFuture();
		settle();
		assertThat(result).isCompletedWithValue("a");
		assertThat(this.recorder.events("acquired")).hasSize(2);
		assertThat(this.cluster.holding("a") + this.cluster.holding("b")).isZero();
	}

	@Test
	void nestedWorkKeepsLockWhenItOutlivesItsCaller() {
		CompletableFuture<DetachedWork> outer = bean(Outer.class, Service.class).startDetachedWork().toFuture();
		settle();
		CompletableFuture<String> result = outer.join().future();
		assertThat(this.cluster.holding("a")).isEqualTo(3);
		one.tryEmitValue("done");
		assertReleasedOnce();
		assertThat(result).isCompletedWithValue("done");
	}

	@Test
	void workWithContextOfEndedMethodRunsOnlyIfUnguarded() {
		Outer outer = bean(Outer.class, Service.class);
		CompletableFuture<ContextView> context = outer.copyContext().toFuture();
		one.tryEmitValue("done");
		settle();
		CompletableFuture<String> refused = outer.nested().contextWrite(context.join()).toFuture();
		settle();
		assertThat(refused).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.havingCause()
			.isInstanceOf(LockLostException.class)
			.withMessageContaining("ReactiveCurrentLock.unguarded");
		assertThat(this.recorder.events("acquired")).hasSize(1);
		CompletableFuture<String> result = ReactiveCurrentLock.unguarded(outer.nested())
			.contextWrite(context.join())
			.toFuture();
		settle();
		assertThat(result).isCompletedWithValue("done");
		assertThat(this.recorder.events("acquired")).hasSize(2);
	}

	@Test
	void canceledRxJavaWorkFinishesUnderItsLock() {
		List<Supplier<Runnable>> calls = List.of(() -> service().single().subscribe()::dispose,
				() -> service().completable().subscribe()::dispose);
		for (Supplier<Runnable> call : calls) {
			reset();
			Runnable cancel = call.get();
			settle();
			cancel.run();
			advance(TTL.minusSeconds(1));
			assertThat(one.currentSubscriberCount()).isOne();
			assertThat(this.cluster.holding("a")).isEqualTo(3);
			one.tryEmitValue("done");
			settle();
			assertThat(this.cluster.holding("a")).isZero();
		}
		advance(Duration.ofHours(1));
		assertThat(this.recorder.events("lost")).isEmpty();
	}

	@Test
	void logsFailureOfCanceledMono() {
		Disposable subscription = service().mono().subscribe();
		settle();
		subscription.dispose();
		assertThat(LogCapture.during(() -> {
			one.tryEmitError(new IllegalStateException("test failure"));
			settle();
		})).singleElement().asString().contains("mono()", "failed after its subscriber had canceled");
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
		CompletableFuture<String> result = bean(RxOuter.class, Service.class).nested()
			.toCompletionStage()
			.toCompletableFuture();
		one.tryEmitValue("done");
		advance(Duration.ofSeconds(5));
		assertThat(result).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withCauseInstanceOf(LockNotAcquiredException.class);
	}

	static class MonoMethods implements Methods<AsyncWork, Mono<String>> {

		@Override
		public Mono<String> locked(String key, AsyncWork work) {
			return toMono(work);
		}

		@Override
		public Mono<String> notRenewed(AsyncWork work) {
			return toMono(work);
		}

		@Override
		public Mono<String> skipped(AsyncWork work) {
			return toMono(work);
		}

		@Override
		public Mono<String> withFallback(String id, AsyncWork work) {
			return toMono(work);
		}

		@Override
		public Mono<String> loggedOnLoss(AsyncWork work) {
			return toMono(work);
		}

		@Override
		public Mono<String> interruptedOnLoss(AsyncWork work) {
			return toMono(work);
		}

		private Mono<String> busy(String id, AsyncWork work, LockNotAcquiredException error) {
			return Mono.just("busy " + id + " " + error.getReason());
		}

	}

}
