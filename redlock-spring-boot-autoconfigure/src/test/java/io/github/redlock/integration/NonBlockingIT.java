/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.github.redlock.ReactiveCurrentLock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import reactor.blockhound.BlockHound;
import reactor.blockhound.BlockingOperationError;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Uses BlockHound to verify that asynchronous methods do not block an event loop. */
@EnabledIfSystemProperty(named = "blockhound", matches = "true", disabledReason = "Requires a dedicated JVM")
@Tag("long")
class NonBlockingIT {

	private static final Queue<BlockingOperationError> violations = new ConcurrentLinkedQueue<>();

	private final RedisServers servers = new RedisServers(3);

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				AopAutoConfiguration.class))
		.withPropertyValues(this.servers.properties())
		.withBean(Service.class);

	/**
	 * Install BlockHound, but allow the brief locking that occurs when a task is
	 * submitted to a JDK executor. BlockHound allows the same locking for the Reactor
	 * schedulers by default.
	 */
	@BeforeAll
	static void watch() {
		BlockHound.install((builder) -> builder.allowBlockingCallsInside(LinkedBlockingQueue.class.getName(), "offer")
			.allowBlockingCallsInside(ThreadPoolExecutor.class.getName(), "addWorker")
			.blockingMethodCallback((method) -> {
				BlockingOperationError error = new BlockingOperationError(method);
				// Record the blocking call in addition to throwing the error, because an
				// error that is thrown during cleanup is only logged and would not fail
				// the test.
				violations.add(error);
				throw error;
			}));
	}

	@AfterEach
	void stop() {
		violations.clear();
		this.servers.close();
	}

	static class Service {

		@DistributedLock(key = "a", waitTime = 10_000)
		public Mono<Long> mono() {
			return ReactiveCurrentLock.get().map((lock) -> lock.fencingToken());
		}

		@DistributedLock(key = "a", waitTime = 10_000)
		public Flux<String> flux() {
			return Flux.just("first", "second").delayElements(Duration.ofMillis(20));
		}

		@DistributedLock(key = "a", waitTime = 10_000)
		public CompletableFuture<String> future() {
			return CompletableFuture.completedFuture("done");
		}

		@DistributedLock(key = "a", waitTime = 10_000)
		public String blocking() {
			return "done";
		}

	}

	private interface BeanTest {

		void accept(Service bean) throws Exception;

	}

	private void run(BeanTest test) {
		this.runner.run((context) -> {
			assertThat(context).hasNotFailed();
			test.accept(context.getBean(Service.class));
		});
	}

	/** Run an action on a non-blocking thread. */
	private static <T> CompletableFuture<T> onEventLoop(Supplier<T> action) {
		return Mono.fromSupplier(action).subscribeOn(Schedulers.parallel()).toFuture();
	}

	/**
	 * Verifies that BlockHound is active. Without BlockHound, the other tests would pass
	 * even if a method blocked. Another client holds the lock, because a caller that
	 * finds it free does not block if Redis replies before the caller starts to wait.
	 */
	@Test
	void detectsBlockingMethod() {
		this.servers.holdAll("redlock:a", "other", 60_000);
		run((bean) -> assertThatThrownBy(() -> onEventLoop(bean::blocking).get(20, TimeUnit.SECONDS))
			.hasRootCauseInstanceOf(BlockingOperationError.class));
	}

	@Test
	void futureMethodDoesNotBlock() {
		run((bean) -> assertThat(onEventLoop(bean::future).get(20, TimeUnit.SECONDS).get(20, TimeUnit.SECONDS))
			.isEqualTo("done"));
	}

	@Test
	void reactiveMethodsDoNotBlock() {
		run((bean) -> {
			List<Long> tokens = Flux.range(0, 20)
				.flatMap((i) -> bean.mono().subscribeOn(Schedulers.parallel()))
				.collectList()
				.block(Duration.ofSeconds(30));
			assertThat(tokens).as("tokens of 20 competing subscribers").hasSize(20).doesNotHaveDuplicates();
			assertThat(bean.flux().subscribeOn(Schedulers.parallel()).collectList().block(Duration.ofSeconds(20)))
				.containsExactly("first", "second");
			await().until(() -> this.servers.holding("redlock:a") == 0);
			assertThat(violations).isEmpty();
		});
	}

	@Test
	void cancellationDoesNotBlock() {
		run((bean) -> {
			Mono<String> first = bean.flux().next().subscribeOn(Schedulers.parallel());
			assertThat(first.publishOn(Schedulers.parallel()).block(Duration.ofSeconds(20))).isEqualTo("first");
			await().until(() -> this.servers.holding("redlock:a") == 0);
			assertThat(violations).isEmpty();
		});
	}

}
