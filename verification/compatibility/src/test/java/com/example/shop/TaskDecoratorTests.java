/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.Ordered;
import org.springframework.core.task.TaskDecorator;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a locked method gets the same decorators as Spring Boot's executor. */
class TaskDecoratorTests {

	private static final ThreadLocal<String> APPLIED = ThreadLocal.withInitial(() -> "");

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void appliesSameDecoratorsAsSpringBoot(int count) {
		ApplicationContextRunner runner = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class,
					DistributedLockAutoConfiguration.class, TaskExecutionAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory")
			.withBean(Probe.class);
		for (int i = 0; i < count; i++) {
			runner = runner.withBean("decorator" + i, Marker.class, count - i);
		}
		runner.run((context) -> assertThat(context.getBean(Probe.class).applied().join()).isEqualTo(
				CompletableFuture.supplyAsync(APPLIED::get, context.getBean("applicationTaskExecutor", Executor.class))
					.join()));
	}

	static class Probe {

		@DistributedLock("probe")
		public CompletableFuture<String> applied() {
			return CompletableFuture.completedFuture(APPLIED.get());
		}

	}

	record Marker(int order) implements TaskDecorator, Ordered {

		@Override
		public int getOrder() {
			return this.order;
		}

		@Override
		public Runnable decorate(Runnable task) {
			return () -> {
				APPLIED.set(APPLIED.get() + this.order);
				task.run();
				APPLIED.remove();
			};
		}

	}

}
