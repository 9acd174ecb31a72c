/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.util.List;
import java.util.function.Consumer;

import io.github.redlock.annotation.DistributedLock;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests that an argument cannot forge a log entry through a failed expression. */
class ExpressionMessageTests {

	private final LockedService<Service> application = new LockedService<>(Service.class);

	@Test
	void escapesLineBreakInMessageAndCauses() {
		this.application.run((service) -> {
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
		this.application
			.run((service) -> assertThatIllegalArgumentException().isThrownBy(() -> service.parsedKey("x\n"))
				.havingRootCause()
				.withMessageStartingWith("java.lang.NumberFormatException: ")
				.withStackTraceContaining("Long.parseLong"));
	}

	@Test
	void keepsCauseWithoutLineBreak() {
		this.application.run((service) -> assertThatIllegalArgumentException().isThrownBy(() -> service.parsedKey("x"))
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
