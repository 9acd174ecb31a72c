/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.util.List;
import java.util.function.Consumer;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests that an argument cannot forge a log entry through a failed expression. */
class ExpressionMessageTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withBean(Redlock.class, new FakeCluster(1)::client)
		.withBean(Service.class);

	private void with(Consumer<Service> test) {
		this.runner.run((context) -> test.accept(context.getBean(Service.class)));
	}

	@Test
	void escapesLineBreakInMessageAndCauses() {
		with((service) -> {
			List<Consumer<String>> methods = List.of(service::parsedKey, service::wrappedFailure, service::condition,
					service::parsedCondition, service::permits);
			for (Consumer<String> method : methods) {
				assertThatIllegalArgumentException().isThrownBy(() -> method.accept("x\nFORGED"))
					.satisfies((ex) -> assertThat(Throwables.getStackTrace(ex)).contains("x\\" + "u000aFORGED")
						.doesNotContain("\nFORGED"));
			}
		});
	}

	@Test
	void escapedCauseKeepsTypeAndStackTrace() {
		with((service) -> assertThatIllegalArgumentException().isThrownBy(() -> service.parsedKey("x\n"))
			.havingRootCause()
			.withMessageStartingWith("java.lang.NumberFormatException: ")
			.withStackTraceContaining("Long.parseLong"));
	}

	@Test
	void keepsCauseWithoutLineBreak() {
		with((service) -> assertThatIllegalArgumentException().isThrownBy(() -> service.parsedKey("x"))
			.withCauseInstanceOf(NumberFormatException.class));
	}

	static class Service {

		@DistributedLock(key = "T(Long).parseLong(#text)")
		public void parsedKey(String text) {
		}

		@DistributedLock(key = "#root.target.fail(#text)")
		public void wrappedFailure(String text) {
		}

		@DistributedLock(key = "a", condition = "#text")
		public void condition(String text) {
		}

		@DistributedLock(key = "a", condition = "T(Long).parseLong(#text) > 0")
		public void parsedCondition(String text) {
		}

		@DistributedLock(key = "a", permitsString = "#text")
		public void permits(String text) {
		}

		public String fail(String text) {
			throw new IllegalStateException("Lookup failed", new IllegalArgumentException(text));
		}

	}

}
