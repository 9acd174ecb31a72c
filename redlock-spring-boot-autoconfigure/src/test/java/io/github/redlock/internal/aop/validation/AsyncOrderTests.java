/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.Ordered;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the check that a lock is acquired on the thread of an {@code @Async} method.
 */
class AsyncOrderTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withBean(Redlock.class, new FakeCluster(1)::client);

	@Test
	void rejectsLockOutsideAsyncAdvice() {
		this.runner.withUserConfiguration(AsyncFirst.class, Combined.class)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContainingAll("Combined.run", "outside the @Async advice"));
	}

	@Test
	void acceptsDefaultOrder() {
		this.runner.withUserConfiguration(DefaultOrder.class, Combined.class)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void acceptsCustomOrderIfOtherMethodsAreAsynchronous() {
		this.runner.withUserConfiguration(AsyncFirst.class, Separate.class)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@EnableAsync(order = Ordered.HIGHEST_PRECEDENCE, proxyTargetClass = true)
	static class AsyncFirst {

	}

	@EnableAsync
	static class DefaultOrder {

	}

	static class Combined {

		@Async
		@DistributedLock("a")
		public void run() {
		}

	}

	static class Separate {

		@Async
		public void submit() {
		}

		@DistributedLock("a")
		public void run() {
		}

	}

}
