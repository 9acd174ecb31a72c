/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.util.List;
import java.util.function.Consumer;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.test.InMemoryLocks;
import kotlin.jvm.functions.Function1;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link FactoryMethods}. */
class FactoryMethodsTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
		.withBean(Redlock.class, () -> InMemoryLocks.create().getRedlock());

	@ParameterizedTest
	@ValueSource(classes = { OfRunner.class, OfRunnerClass.class, OfFunction.class, OfKotlinFunction.class,
			OfOwnRunner.class, OfInitializer.class })
	void rejectsBeanMethodThatReturnsRunnerOrFunction(Class<?> configuration) {
		this.runner.withUserConfiguration(configuration)
			.run((context) -> assertThat(context).getFailure()
				.extracting(Throwable::getLocalizedMessage)
				.asString()
				.containsSubsequence(configuration.getName() + ".work()", "only the creation", "redlock.run"));
	}

	@Test
	void acceptsLockedCreationOfOtherObjects() {
		this.runner.withUserConfiguration(LockedCreation.class)
			.run((context) -> assertThat(context).getBean("schema").isEqualTo("migrated"));
	}

	static class OfRunner {

		@Bean
		@DistributedLock
		public ApplicationRunner work() {
			return ApplicationArguments::getSourceArgs;
		}

	}

	static class OfRunnerClass {

		@Bean
		@DistributedLock
		public Seeder work() {
			return new Seeder();
		}

	}

	static class OfFunction {

		@Bean
		@DistributedLock
		public Consumer<String> work() {
			return (text) -> {
			};
		}

	}

	static class OfKotlinFunction {

		@Bean
		@DistributedLock
		public Function1<String, Integer> work() {
			return String::length;
		}

	}

	interface OwnRunner extends CommandLineRunner {

	}

	static class OfOwnRunner {

		@Bean
		@DistributedLock
		public OwnRunner work() {
			return List::of;
		}

	}

	static class OfInitializer {

		@Bean
		@DistributedLock
		public InitializingBean work() {
			return List::of;
		}

	}

	static class Seeder implements CommandLineRunner {

		@Override
		public void run(String... args) {
		}

	}

	@DistributedLock
	static class LockedCreation {

		@Bean
		public String schema() {
			return "migrated";
		}

		public Consumer<String> notBean() {
			return (text) -> {
			};
		}

	}

}
