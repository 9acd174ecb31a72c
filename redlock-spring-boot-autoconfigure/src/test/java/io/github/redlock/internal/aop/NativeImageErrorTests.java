/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.function.LongConsumer;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mockito.MockedStatic;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.NativeDetector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.mockito.Mockito.mockStatic;

/** Tests the errors that only a native image reports. */
class NativeImageErrorTests {

	private final MockedStatic<NativeDetector> detector = mockStatic(NativeDetector.class);

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RedlockAutoConfiguration.class,
				DistributedLockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory")
		.withUserConfiguration(Beans.class);

	@AfterEach
	void close() {
		this.detector.close();
	}

	/** Call this after the startup, which would otherwise need generated classes. */
	private void pretendNativeImage() {
		this.detector.when(NativeDetector::inNativeImage).thenReturn(true);
	}

	@Test
	void rejectsClassThatBeanMethodHides() {
		this.runner.run((context) -> {
			pretendNativeImage();
			assertThatException().isThrownBy(() -> context.getBean("hidden"))
				.withMessageContainingAll("'hidden'", "no proxy for its class " + Service.class.getName())
				.withStackTraceContaining("return type of the @Bean method");
		});
	}

	@Test
	void acceptsDeclaredClassAndHiddenClassWithoutLock() {
		this.runner.run((context) -> {
			pretendNativeImage();
			context.getBean("declared", Service.class).accept(1);
			context.getBean("unlocked", LongConsumer.class).accept(1);
		});
	}

	@Test
	void acceptsHiddenClassOnJvm() {
		this.runner.run((context) -> assertThat(context.getBean("hidden")).isInstanceOf(Service.class));
	}

	@Test
	void missingMemberNamesHintOnlyInNativeImage() {
		this.runner.run((context) -> {
			Service service = context.getBean("declared", Service.class);
			assertThatIllegalArgumentException().isThrownBy(() -> service.property(Thread.State.NEW))
				.withMessageNotContaining("native");
			pretendNativeImage();
			String hint = "@RegisterReflection(classNames = \"java.lang.Thread$State\"";
			assertThatIllegalArgumentException().isThrownBy(() -> service.property(Thread.State.NEW))
				.withMessageContaining(hint);
			assertThatIllegalArgumentException().isThrownBy(() -> service.condition(Thread.State.NEW))
				.withMessageContaining(hint);
		});
	}

	@Test
	void warnsAgainstHintThatWouldBreakJackson() {
		this.runner.run((context) -> {
			Service service = context.getBean("declared", Service.class);
			pretendNativeImage();
			for (Object each : List.of(List.of(1), List.of(1, 2, 3), Set.of(1), Set.of(1, 2, 3), Arrays.asList(1, 2))) {
				assertThatIllegalArgumentException().isThrownBy(() -> service.condition(each))
					.withMessageContainingAll("as a List or a Set", "Do not add a hint")
					.withMessageNotContaining("@RegisterReflection");
			}
			assertThatIllegalArgumentException().isThrownBy(() -> service.condition(new ArrayDeque<>()))
				.withMessageContaining("@RegisterReflection");
		});
	}

	@Test
	void translatesOnlyErrorsOfNativeImage() {
		this.runner.run((context) -> {
			Service service = context.getBean("declared", Service.class);
			pretendNativeImage();
			assertThatIllegalArgumentException()
				.isThrownBy(() -> service.record(new Failing(new UnsupportedFeatureError())))
				.withMessageContaining("@RegisterReflection");
			assertThatExceptionOfType(StackOverflowError.class)
				.isThrownBy(() -> service.record(new Failing(new StackOverflowError())));
		});
	}

	@Configuration(proxyBeanMethods = false)
	@Lazy
	static class Beans {

		@Bean
		LongConsumer hidden() {
			return new Service();
		}

		@Bean
		Service declared() {
			return new Service();
		}

		@Bean
		LongConsumer unlocked() {
			return new LongSummaryStatistics();
		}

	}

	static class Service implements LongConsumer {

		@Override
		@DistributedLock(key = "#id")
		public void accept(long id) {
		}

		@DistributedLock(key = "#value.id")
		public void property(Object value) {
		}

		@DistributedLock(condition = "#value.isUrgent()")
		public void condition(Object value) {
		}

		@DistributedLock(key = "#value")
		public void record(Object value) {
		}

	}

	record Failing(Error error) {

		@Override
		public Error error() {
			throw this.error;
		}

	}

	/** Stands in for GraalVM's error of the same name. */
	static final class UnsupportedFeatureError extends Error {

		private static final long serialVersionUID = 1L;

	}

}
