/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.lang.reflect.AnnotatedElement;
import java.util.stream.Stream;

import io.github.redlock.CurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Tests that no missing class lets an annotated method run without its lock. */
class RedlockMissingClassAutoConfigurationTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(MissingLibrariesTests.configurations()
			.stream()
			.map((name) -> ClassUtils.resolveClassName(name, getClass().getClassLoader()))
			.toArray(Class<?>[]::new)))
		.withPropertyValues("redlock.mode=in-memory");

	private final ApplicationContextRunner withoutSpringData = this.runner
		.withClassLoader(new FilteredClassLoader("org.springframework.data.redis"));

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void startupFailsForLockedBeanWithoutSpringDataRedis(boolean lazy) {
		this.withoutSpringData.withBean(Stock.class, Stock::new, (definition) -> definition.setLazyInit(lazy))
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("Stock.isLocked()", "needs Spring Data Redis")
				.hasStackTraceContaining("org.springframework.data:spring-data-redis"));
	}

	@Test
	void rejectsLazyBeanOfUnknownClassWhenItIsCreated() {
		this.withoutSpringData.withBean("stock", Object.class, Stock::new, (definition) -> definition.setLazyInit(true))
			.run((context) -> {
				assertThat(context).hasNotFailed();
				assertThatException().isThrownBy(() -> context.getBean("stock"))
					.withMessageContaining("needs Spring Data Redis");
			});
	}

	@Test
	void applicationWithoutAnnotationsStartsWithoutSpringDataRedis() {
		this.withoutSpringData.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(Redlock.class));
	}

	@Test
	void locksWithOwnRedlockBean() {
		this.withoutSpringData.withBean(Redlock.class, () -> InMemoryLocks.create().getRedlock())
			.withBean(Stock.class)
			.run((context) -> assertThat(context.getBean(Stock.class).isLocked()).isTrue());
	}

	/** The advice must depend on no class whose absence the guard does not notice. */
	@Test
	void guardCoversEachClassConditionOnWayToAdvice() {
		assertThat(Stream
			.of(RedlockAutoConfiguration.class, RedlockAutoConfiguration.PrimaryRedlockConfiguration.class,
					DistributedLockAutoConfiguration.class)
			.flatMap((type) -> Stream.<AnnotatedElement>concat(Stream.of(type), Stream.of(type.getDeclaredMethods())))
			.flatMap((element) -> Stream.of(element.getAnnotationsByType(ConditionalOnClass.class)))
			.flatMap((on) -> Stream.concat(Stream.of(on.value()).map(Class::getName), Stream.of(on.name()))))
			.containsExactly(RedlockMissingClassAutoConfiguration.REQUIRED_CLASS);
	}

	public static class Stock {

		@DistributedLock("stock")
		public boolean isLocked() {
			return CurrentLock.find().isPresent();
		}

	}

}
