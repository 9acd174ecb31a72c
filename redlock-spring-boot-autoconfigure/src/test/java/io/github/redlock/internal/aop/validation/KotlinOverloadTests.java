/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.support.FakeCluster;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the advice for a final Kotlin function with a lock. */
class KotlinOverloadTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class))
		.withBean(Redlock.class, new FakeCluster(1)::client);

	@Test
	void namesJvmOverloadsIfFunctionIsOpen() {
		assertRejected(GeneratedOverload.class, "Remove @JvmOverloads", "compiler plugin");
	}

	@Test
	void namesCompilerPluginIfFunctionIsFinal() {
		assertRejected(FinalFunction.class, "compiler plugin", "@JvmOverloads");
	}

	@Test
	void acceptsOpenOverload() {
		this.runner.withBean(WrittenOverload.class).run((context) -> assertThat(context).hasNotFailed());
	}

	private void assertRejected(Class<?> type, String advice, String wrongAdvice) {
		this.runner.withBean(type)
			.run((context) -> assertThat(context).getFailure()
				.isInstanceOfSatisfying(RedlockConfigurationException.class,
						(ex) -> assertThat(ex.getAction()).contains(advice).doesNotContain(wrongAdvice)));
	}

}
