/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.LogCapture;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.tck.TestObservationRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.task.TaskDecorator;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the context of annotated methods that return a future. */
class TaskDecoratorsTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(20);

	private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

	private final AtomicInteger captures = new AtomicInteger();

	private final TaskDecorator copyTenant = (task) -> {
		this.captures.incrementAndGet();
		String tenant = TENANT.get();
		return () -> {
			TENANT.set(tenant);
			try {
				task.run();
			}
			finally {
				TENANT.remove();
			}
		};
	};

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory")
		.withBean(Service.class);

	@BeforeEach
	void setTenant() {
		TENANT.set("acme");
	}

	@AfterEach
	void removeTenant() {
		TENANT.remove();
	}

	private void run(TaskDecorator decorator, BiConsumer<Service, Redlock> test) {
		this.runner.withBean(TaskDecorator.class, () -> decorator)
			.run((context) -> test.accept(context.getBean(Service.class), context.getBean(Redlock.class)));
	}

	private static CompletableFuture<String> tenant() {
		return CompletableFuture.completedFuture(TENANT.get());
	}

	@Test
	void methodAndFallbackHaveContextOfCaller() {
		run(this.copyTenant, (service, redlock) -> {
			assertThat(service.call(TaskDecoratorsTests::tenant)).succeedsWithin(TIMEOUT).isEqualTo("acme");
			redlock.run("a", (held) -> assertThat(service.call(TaskDecoratorsTests::tenant)).succeedsWithin(TIMEOUT)
				.isEqualTo("fallback for acme"));
		});
		assertThat(this.captures).hasValue(2);
		assertThat(TENANT.get()).isEqualTo("acme");
	}

	@Test
	void blockingMethodAndUsingAsyncAreNotDecorated() {
		run(this.copyTenant, (service, redlock) -> {
			assertThat(service.block()).isEqualTo("acme");
			assertThat(redlock.usingAsync("a", (lock) -> tenant())).succeedsWithin(TIMEOUT).isNull();
		});
		assertThat(this.captures).hasValue(0);
	}

	@Test
	void lastDecoratorIsOutermost() {
		List<Integer> entered = new CopyOnWriteArrayList<>();
		ApplicationContextRunner runner = this.runner;
		for (int order : List.of(2, 1, 3)) {
			TaskDecorator decorator = (task) -> () -> {
				entered.add(order);
				task.run();
			};
			runner = runner.withBean("decorator" + order, TaskDecorator.class, () -> decorator,
					(definition) -> definition.setAttribute(AbstractBeanDefinition.ORDER_ATTRIBUTE, order));
		}
		runner.run((context) -> assertThat(context.getBean(Service.class).call(TaskDecoratorsTests::tenant))
			.succeedsWithin(TIMEOUT));
		assertThat(entered).containsExactly(3, 2, 1);
	}

	@Test
	void omitsDecoratorThatFailsAndWarnsOnce() {
		TaskDecorator needsRequest = (task) -> {
			throw new IllegalStateException("no request");
		};
		this.runner.withBean("first", TaskDecorator.class, () -> needsRequest)
			.withBean("second", TaskDecorator.class, () -> this.copyTenant)
			.run((context) -> assertThat(LogCapture.during(() -> IntStream.range(0, 2)
				.forEach((i) -> assertThat(context.getBean(Service.class).call(TaskDecoratorsTests::tenant))
					.succeedsWithin(TIMEOUT)
					.isEqualTo("acme"))))
				.singleElement()
				.asString()
				.contains("TaskDecorator failed", "no request"));
	}

	@ParameterizedTest
	@CsvSource({ "true, denied", "false, without running" })
	void failsAndReleasesLockIfDecoratedTaskDoesNotRunMethod(boolean throwing, String message) {
		AtomicReference<Runnable> skipped = new AtomicReference<>();
		AtomicBoolean ran = new AtomicBoolean();
		run((task) -> () -> {
			skipped.set(task);
			Assert.state(!throwing, "denied");
		}, (service, redlock) -> {
			assertThat(service.call(() -> CompletableFuture.completedFuture("" + ran.getAndSet(true))))
				.failsWithin(TIMEOUT)
				.withThrowableThat()
				.withMessageContaining(message);
			await().until(() -> redlock.inspect("a").isEmpty());
			skipped.get().run();
			assertThat(ran).isFalse();
		});
	}

	@Test
	void startedWorkKeepsItsLockIfDecoratedTaskFailsAfterward() {
		CompletableFuture<String> work = new CompletableFuture<>();
		CompletableFuture<Thread> worker = new CompletableFuture<>();
		run((task) -> () -> {
			task.run();
			worker.complete(Thread.currentThread());
			throw new IllegalStateException("cleanup failed");
		}, (service, redlock) -> {
			CompletableFuture<String> result = service.call(() -> work);
			await().until(() -> worker.join().getState() != Thread.State.RUNNABLE);
			assertThat(redlock.inspect("a")).isPresent();
			work.complete("done");
			assertThat(result).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("cleanup failed");
			assertThat(redlock.inspect("a")).isEmpty();
		});
	}

	@Test
	void decoratesOnThreadOfCallerOnlyAfterCallHasReturned() {
		TaskDecorators decorators = new TaskDecorators(() -> List.of(this.copyTenant));
		decorators.capture().start(() -> tenant().thenApply((tenant) -> tenant));
		assertThat(TENANT.get()).isEqualTo("acme");
		TaskDecorators.Call call = decorators.capture();
		call.returned();
		TENANT.remove();
		assertThat(call.start(() -> tenant().thenApply((tenant) -> tenant))).isCompletedWithValue("acme");
	}

	@Test
	void decoratorThatRestoresObservationDoesNotChangeParents() {
		ObservationRegistry registry = TestObservationRegistry.create();
		TaskDecorator scoping = (task) -> {
			Observation current = registry.getCurrentObservation();
			return () -> current.scoped(task);
		};
		this.runner.withBean(ObservationRegistry.class, () -> registry)
			.withBean(TaskDecorator.class, () -> scoping)
			.run((context) -> Observation.createNotStarted("request", registry)
				.observe(() -> assertThat(context.getBean(Service.class).call(() -> {
					Observation.Context lock = registry.getCurrentObservation().getContext();
					return CompletableFuture.completedFuture(
							lock.getName() + " in " + lock.getParentObservation().getContextView().getName());
				})).succeedsWithin(TIMEOUT).isEqualTo("redlock.section in request")));
	}

	static class Service {

		@DistributedLock(key = "a", waitTime = 0, fallback = "fallback")
		public CompletableFuture<String> call(Supplier<CompletableFuture<String>> work) {
			return work.get();
		}

		CompletableFuture<String> fallback(Supplier<CompletableFuture<String>> work) {
			return CompletableFuture.completedFuture("fallback for " + TENANT.get());
		}

		@DistributedLock("a")
		public String block() {
			return TENANT.get();
		}

	}

}
