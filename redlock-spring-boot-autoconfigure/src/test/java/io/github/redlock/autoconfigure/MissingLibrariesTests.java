/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.internal.boot.RedlockFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.core.OverridingClassLoader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

/**
 * Tests that the auto-configuration classes can be introspected without optional
 * libraries. If an application references such a class directly, Spring reads the methods
 * of that class before evaluating any condition.
 */
class MissingLibrariesTests {

	private static final List<String> OPTIONAL = List.of("io.lettuce.", "io.micrometer.", "kotlin.", "reactor.",
			"org.springframework.boot.actuate.", "org.springframework.boot.health.",
			"org.springframework.boot.micrometer.", "org.springframework.data.", "org.springframework.web.");

	static List<String> configurations() {
		return ImportCandidates.load(AutoConfiguration.class, MissingLibrariesTests.class.getClassLoader())
			.getCandidates()
			.stream()
			.filter((name) -> name.startsWith("io.github.redlock."))
			.toList();
	}

	@ParameterizedTest
	@MethodSource("configurations")
	void autoConfigurationCanBeIntrospectedWithoutOptionalLibraries(String name) {
		assertThatCode(() -> {
			Class<?> configuration = new WithoutOptionalLibraries(OPTIONAL).loadClass(name);
			configuration.getDeclaredMethods();
			configuration.getDeclaredConstructors();
		}).doesNotThrowAnyException();
	}

	@ParameterizedTest
	@ValueSource(strings = { "redis.clients.", "io.lettuce.", "org.springframework.data." })
	void factoryBeanCanBeIntrospectedWithOnlyOneDriver(String missing) {
		assertThatCode(() -> new WithoutOptionalLibraries(List.of(missing)).loadClass(RedlockFactory.class.getName())
			.getDeclaredMethods()).doesNotThrowAnyException();
	}

	/** An auto-configuration that backs off would let annotated methods run unlocked. */
	@ParameterizedTest
	@ValueSource(classes = { RedlockAutoConfiguration.class, RedlockAutoConfiguration.PrimaryRedlockConfiguration.class,
			DistributedLockAutoConfiguration.class })
	void noMissingClassSwitchesAdviceOff(Class<?> configuration) {
		assertThat(Stream.<AnnotatedElement>concat(Stream.of(configuration),
				Stream.of(configuration.getDeclaredMethods())))
			.noneMatch((element) -> element.isAnnotationPresent(ConditionalOnClass.class));
	}

	/**
	 * Reloads the library's classes with the optional libraries hidden.
	 */
	private static final class WithoutOptionalLibraries extends OverridingClassLoader {

		private WithoutOptionalLibraries(List<String> hidden) {
			super(new FilteredClassLoader((name) -> hidden.stream().anyMatch(name::startsWith)));
		}

		@Override
		protected boolean isEligibleForOverriding(String className) {
			return className.startsWith("io.github.redlock.");
		}

	}

}
