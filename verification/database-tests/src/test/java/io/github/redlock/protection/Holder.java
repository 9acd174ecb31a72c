/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.protection;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.locks.Lock;

import io.github.redlock.LeaderElection;
import io.github.redlock.Redlock;
import io.github.redlock.adapter.RedlockLockProvider;
import io.github.redlock.adapter.RedlockLockRegistry;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.support.LockedCoroutines;
import io.reactivex.rxjava3.core.Single;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.reactivestreams.Publisher;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.scheduling.annotation.Async;

/** The ways to hold a lock, which the table in the transactions guide groups. */
enum Holder {

	BLOCKING("an annotated blocking method", "blocking"),

	ASYNC("`@Async`", "async"),

	FUTURE_BODY("the body of a method that returns a future", "future"),

	FUTURE_STAGE("a later stage of a future", "future"),

	MONO("`Mono`", "mono"),

	FLUX("`Flux`", "flux"),

	PUBLISHER("`Publisher`", "publisher"),

	SUSPENDING("suspending function", "suspending"),

	FLOW("Kotlin `Flow`", "flowing"),

	DEFERRED("`Deferred`", "deferred"),

	JDK_PUBLISHER("`Flow.Publisher`", "jdkPublisher"),

	RXJAVA("RxJava", "single"),

	USING("`using`", null),

	USING_ASYNC_BODY("`usingAsync`", null),

	USING_ASYNC_STAGE("a later stage of a future", null),

	HANDLE("`LockHandle`", null),

	LOCK("`Lock`", null),

	SPRING_INTEGRATION("Spring Integration", null),

	SHEDLOCK("ShedLock", null),

	LEADER("leader", null);

	static final String RESOURCE = "account:1";

	/** The words that name this way in the first cell of its row. */
	final String phrase;

	/** The name of the annotated method, or {@code null} if there is none. */
	final String method;

	Holder(String phrase, String method) {
		this.phrase = phrase;
		this.method = method;
	}

	boolean isReactive() {
		return EnumSet.range(MONO, RXJAVA).contains(this);
	}

	/** Subscribe to the work under the lock, and wait until both have ended. */
	void run(BeanFactory beans, Mono<Long> work) {
		Redlock redlock = beans.getBean(Redlock.class);
		Methods methods = beans.getBean(Methods.class);
		ReactiveMethods reactive = isReactive() ? beans.getBean(ReactiveMethods.class) : null;
		LockedCoroutines.Caller kotlin = isReactive()
				? new LockedCoroutines.Caller(beans.getBean(LockedCoroutines.class)) : null;
		Mono<Long> elsewhere = work.subscribeOn(Schedulers.boundedElastic());
		Runnable call = switch (this) {
			case BLOCKING -> () -> methods.blocking(work);
			case ASYNC -> () -> methods.async(work).join();
			case FUTURE_BODY -> () -> methods.future(work).join();
			case FUTURE_STAGE -> () -> methods.future(elsewhere).join();
			case MONO -> () -> reactive.mono(work).block();
			case FLUX -> () -> reactive.flux(work).blockLast();
			case PUBLISHER -> () -> Flux.from(reactive.publisher(work)).blockLast();
			case SUSPENDING -> () -> kotlin.suspending(work);
			case FLOW -> () -> kotlin.flowing(work);
			case DEFERRED -> () -> kotlin.deferred(work);
			case JDK_PUBLISHER -> () -> JdkFlowAdapter.flowPublisherToFlux(reactive.jdkPublisher(work)).blockLast();
			case RXJAVA -> () -> reactive.single(work).blockingGet();
			case USING -> () -> redlock.using(RESOURCE, (lock) -> work.block());
			case USING_ASYNC_BODY -> () -> redlock.usingAsync(RESOURCE, (lock) -> work.toFuture()).join();
			case USING_ASYNC_STAGE -> () -> redlock.usingAsync(RESOURCE, (lock) -> elsewhere.toFuture()).join();
			case HANDLE -> () -> runAndRelease(work, redlock.acquire(RESOURCE)::close);
			case LOCK -> () -> runUnder(redlock.getLock(RESOURCE), work);
			case SPRING_INTEGRATION -> () -> runUnder(new RedlockLockRegistry(redlock, "account").obtain("1"), work);
			case SHEDLOCK -> () -> runAsJob(redlock, work);
			case LEADER -> () -> runAsLeader(redlock, work);
		};
		call.run();
	}

	private static void runUnder(Lock lock, Mono<Long> work) {
		lock.lock();
		runAndRelease(work, lock::unlock);
	}

	private static void runAsJob(Redlock redlock, Mono<Long> work) {
		LockConfiguration job = new LockConfiguration(Instant.now(), RESOURCE, Duration.ofMinutes(1), Duration.ZERO);
		runAndRelease(work, new RedlockLockProvider(redlock).lock(job).orElseThrow()::unlock);
	}

	private static void runAndRelease(Mono<Long> work, Runnable release) {
		try {
			work.block();
		}
		finally {
			release.run();
		}
	}

	/**
	 * Run the work only once, although the instance can be elected again after a loss.
	 */
	private static void runAsLeader(Redlock redlock, Mono<Long> work) {
		Mono<Long> once = work.cache();
		CompletableFuture<Long> result = new CompletableFuture<>();
		try (LeaderElection election = redlock.createLeaderElection(RESOURCE)) {
			election.onElected((lock) -> once.subscribe(result::complete, result::completeExceptionally)).start();
			result.join();
		}
	}

	@DistributedLock(name = RESOURCE)
	static class Methods {

		public void blocking(Mono<Long> work) {
			work.block();
		}

		@Async
		public CompletableFuture<Long> async(Mono<Long> work) {
			return work.toFuture();
		}

		public CompletableFuture<Long> future(Mono<Long> work) {
			return work.toFuture();
		}

	}

	@DistributedLock(name = RESOURCE)
	static class ReactiveMethods {

		public Mono<Long> mono(Mono<Long> work) {
			return work;
		}

		public Flux<Long> flux(Mono<Long> work) {
			return work.flux();
		}

		public Publisher<Long> publisher(Mono<Long> work) {
			return work;
		}

		public Flow.Publisher<Long> jdkPublisher(Mono<Long> work) {
			return JdkFlowAdapter.publisherToFlowPublisher(work);
		}

		public Single<Long> single(Mono<Long> work) {
			return Single.fromPublisher(work);
		}

	}

}
