/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.internal.core.concurrent.Futures;
import io.github.redlock.internal.scope.SingleResultContract;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.TestClients;
import org.aopalliance.intercept.MethodInterceptor;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.TaskExecutor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests annotated methods that return a future. */
class FutureMethodTests extends SingleResultContract implements AnnotatedMethodContract {

	/**
	 * The test state is static because the instance fields of a bean are not accessible
	 * through its proxy.
	 */
	private static CompletableFuture<String> work;

	private static FutureTask<String> task;

	private static Runnable onCall;

	private static CompletableFuture<String> cancelled;

	private static boolean interrupted;

	private static final List<LockHandle> seen = new ArrayList<>();

	private static final List<String> threads = new ArrayList<>();

	@BeforeEach
	void reset() {
		work = new CompletableFuture<>();
		task = new FutureTask<>(() -> "task");
		onCall = () -> {
		};
		seen.clear();
		threads.clear();
	}

	@Override
	protected CompletableFuture<String> start(Variant variant, AsyncWork work) throws Exception {
		return Methods.invoke(bean(FutureMethods.class), variant, work);
	}

	@Test
	void stopsWaitingForLockWhenFutureTimesOut() {
		assertStopsWaiting((result) -> result.completeExceptionally(new TimeoutException()));
	}

	private Service service() {
		return bean(Service.class);
	}

	/**
	 * During shutdown, threads are interrupted and locks are released, so a thread that
	 * is waiting for a future must stop waiting.
	 */
	@Test
	void interruptEndsWaitWhenLockIsNoLongerValid() throws Throwable {
		LockHandle lock = this.cluster.client((builder) -> {
		}).acquire("a", TTL);
		Thread.currentThread().interrupt();
		assertThat(Futures.await(CompletableFuture.completedFuture("done"), List.of(lock))).isEqualTo("done");
		lock.release();
		assertThatExceptionOfType(LockLostException.class)
			.isThrownBy(() -> Futures.await(new CompletableFuture<>(), List.of(lock)));
		assertThat(Thread.interrupted()).isTrue();
	}

	private static ThrowableAssertAlternative<ExecutionException> assertFailed(Future<?> future) {
		assertThat(future.isDone()).isTrue();
		return assertThatExceptionOfType(ExecutionException.class).isThrownBy(future::get);
	}

	static class Service {

		@DistributedLock(key = "a", ttl = 9_000)
		public CompletableFuture<String> future() {
			seen.add(CurrentLock.get());
			return work;
		}

		@DistributedLock(key = "a", ttl = 9_000)
		public CompletionStage<String> stage() {
			onCall.run();
			return work.minimalCompletionStage();
		}

		@DistributedLock(key = "a", ttl = 9_000)
		public Future<String> task() {
			seen.add(CurrentLock.get());
			return task;
		}

		@DistributedLock(key = "a")
		public CompletableFuture<String> returningNull() {
			return null;
		}

		@DistributedLock(key = "#id")
		public CompletableFuture<String> keyed(String id) {
			return work;
		}

		@DistributedLock(key = "a", ttl = 9_000, onLost = LockLossPolicy.INTERRUPT)
		public CompletableFuture<String> cancelledOnLoss() {
			onCall.run();
			return work;
		}

	}

	@Test
	void holdsLockUntilCompletionStageCompletes() {
		CompletionStage<String> result = service().stage();
		settle();
		assertThat(this.cluster.holding("a")).isEqualTo(3);
		work.complete("done");
		settle();
		assertThat(result.toCompletableFuture()).isCompletedWithValue("done");
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void supportsFutureThatIsNotACompletionStage() throws Exception {
		Future<String> result = service().task();
		task.run();
		settle();
		settle();
		assertThat(result.get()).isEqualTo("task");
		assertReleasedOnce();
	}

	@Test
	void failsWhenMethodReturnsNullInsteadOfFuture() {
		CompletableFuture<String> result = service().returningNull();
		settle();
		settle();
		assertFailed(result).havingCause().withMessageContaining("returningNull").withMessageContaining("null");
		assertReleasedOnce();
	}

	@Test
	void releasesLockWithoutRunningMethodWhenCallerCompletedFuture() {
		CompletableFuture<String> result = service().future();
		result.completeExceptionally(new CancellationException("caller timed out"));
		advance(Duration.ofSeconds(1));
		assertThat(seen).isEmpty();
		assertThat(this.cluster.holding("a")).isZero();
	}

	static class Outer {

		private final Service inner;

		Outer(Service inner) {
			this.inner = inner;
		}

		@DistributedLock(key = { "a", "b" }, ttl = 9_000)
		public CompletableFuture<String> nested() {
			return this.inner.future();
		}

	}

	@Test
	void nestedFutureDoesNotReenterLockOfOuterFuture() {
		CompletableFuture<String> result = bean(Outer.class, Service.class).nested();
		work.complete("done");
		advance(Duration.ofSeconds(5));
		assertFailed(result).withCauseInstanceOf(LockNotAcquiredException.class);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAsync
	static class AsyncConfiguration {

		@Bean
		TaskExecutor taskExecutor() {
			ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
			executor.setCorePoolSize(1);
			executor.setThreadNamePrefix("users-");
			return executor;
		}

	}

	static class AsyncService {

		@Async
		@DistributedLock(key = "a")
		public CompletableFuture<String> run() {
			threads.add(Thread.currentThread().getName() + " " + CurrentLock.get().isValid());
			return work;
		}

		@Async
		@DistributedLock(key = "a", ttl = 9_000, onLost = LockLossPolicy.INTERRUPT)
		public CompletableFuture<String> interruptible(Runnable body) {
			body.run();
			return work;
		}

	}

	@Test
	void asyncMethodIsLockedOnTheThreadOfItsExecutor() throws Exception {
		AsyncService bean = bean(AsyncService.class, AsyncConfiguration.class);
		work.complete("done");
		assertThat(bean.run().get()).isEqualTo("done");
		assertThat(threads).containsExactly("users-1 true");
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void asyncMethodWaitsForItsFutureBeforeRelease() {
		work = new CompletableFuture<>() {

			@Override
			public String get() {
				complete("held on " + FutureMethodTests.this.cluster.holding("a") + " nodes");
				return join();
			}

		};
		// Without @EnableAsync, this thread plays the executor.
		assertThat(bean(AsyncService.class).run()).isCompletedWithValue("held on 3 nodes");
	}

	@Test
	void propagatesAsyncMethodFailureUnchanged() {
		AsyncService bean = bean(AsyncService.class, AsyncConfiguration.class);
		work.completeExceptionally(new IllegalStateException("test failure"));
		CompletableFuture<String> result = bean.run();
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(result::get)
			.havingRootCause()
			.withMessage("test failure");
		assertThat(this.cluster.holding("a")).isZero();
	}

	@Test
	void cancelsFutureOfAsyncMethodWhenLockIsLost() {
		// Without @EnableAsync, this thread plays the executor.
		assertThatExceptionOfType(LockLostException.class)
			.isThrownBy(() -> bean(AsyncService.class).interruptible(this::loseLock));
		assertThat(work).isCancelled();
	}

	/**
	 * The stage returned by {@code minimalCompletionStage()} implements {@code Future},
	 * but its {@code cancel} method throws an exception.
	 */
	@Test
	void holdsLockUntilUncancelableStageCompletes() {
		onCall = () -> cancelled.cancel(true);
		cancelled = (CompletableFuture<String>) service().stage();
		settle();
		assertThat(this.cluster.holding("a")).as("the work is still running").isEqualTo(3);
		work.complete("done");
		settle();
		assertReleasedOnce();
	}

	@Test
	void interruptsMethodWhenLockIsLostBeforeItReturnsFuture() {
		onCall = () -> {
			this.cluster.nodes().forEach(FakeLockNode::wipe);
			advance(TTL);
			interrupted = Thread.currentThread().isInterrupted();
		};
		CompletableFuture<String> result = service().cancelledOnLoss();
		advance(TTL.multipliedBy(3));
		assertThat(interrupted).isTrue();
		assertThat(Thread.interrupted()).isFalse();
		assertThat(work).isCancelled();
		assertFailed(result).withCauseInstanceOf(LockLostException.class);
	}

	@Test
	void reservedResourceNameFailsFuture() {
		assertFailed(service().keyed("fence:{1}")).havingCause().withMessageContaining("fence:{");
	}

	/**
	 * The annotated method could run on the caller's thread only if the lock is granted
	 * before the call returns. Whether the lock is granted that early depends on timing,
	 * so the test repeats the call many times.
	 */
	@Test
	void methodNeverRunsOnTheThreadOfItsCaller() {
		DefaultRedlock redlock = TestClients.builder().nodes(new InMemoryNodes(System::nanoTime).newNodes()).assemble();
		try (redlock) {
			new ApplicationContextRunner()
				.withConfiguration(
						AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
				.withBean("direct", Redlock.class, () -> redlock)
				.withBean(ThreadService.class)
				.run((context) -> {
					ThreadService bean = context.getBean(ThreadService.class);
					for (int i = 0; i < 2000; i++) {
						assertThat(bean.thread().get()).isNotSameAs(Thread.currentThread());
					}
				});
		}
	}

	static class ThreadService {

		@DistributedLock(key = "a", waitTime = 10_000)
		public CompletableFuture<Thread> thread() {
			return CompletableFuture.completedFuture(Thread.currentThread());
		}

	}

	/**
	 * AspectJ advice obtains the current invocation from
	 * {@code ExposeInvocationInterceptor}.
	 */
	@Test
	void exposesInvocationToInnerAdvice() {
		List<String> invoked = new ArrayList<>();
		DefaultPointcutAdvisor inside = new DefaultPointcutAdvisor((MethodInterceptor) (invocation) -> {
			invoked.add(ExposeInvocationInterceptor.currentInvocation().getMethod().getName());
			return invocation.proceed();
		});
		ProxyFactory factory = new ProxyFactory(new Service());
		factory.addAdvisor(ExposeInvocationInterceptor.ADVISOR);
		factory
			.addAdvisor(new DistributedLockAdvisor(this.cluster::client, new DefaultListableBeanFactory(), List::of));
		factory.addAdvisor(inside);
		Service proxy = (Service) factory.getProxy();
		CompletableFuture<String> result = proxy.future();
		work.complete("done");
		advance(Duration.ofSeconds(1));
		assertThat(result).isCompletedWithValue("done");
		assertThat(invoked).containsExactly("future");
	}

	static class FutureMethods implements Methods<AsyncWork, CompletableFuture<String>> {

		@Override
		public CompletableFuture<String> locked(String key, AsyncWork work) {
			return work.apply(CurrentLock.get());
		}

		@Override
		public CompletableFuture<String> notRenewed(AsyncWork work) {
			return work.apply(CurrentLock.get());
		}

		@Override
		public CompletableFuture<String> skipped(AsyncWork work) {
			return work.apply(CurrentLock.get());
		}

		@Override
		public CompletableFuture<String> withFallback(String id, AsyncWork work) {
			return work.apply(CurrentLock.get());
		}

		@Override
		public CompletableFuture<String> loggedOnLoss(AsyncWork work) {
			return work.apply(CurrentLock.get());
		}

		@Override
		public CompletableFuture<String> interruptedOnLoss(AsyncWork work) {
			return work.apply(CurrentLock.get());
		}

		private CompletableFuture<String> busy(String id, AsyncWork work, LockNotAcquiredException error) {
			return CompletableFuture.completedFuture("busy " + id + " " + error.getReason());
		}

	}

}
