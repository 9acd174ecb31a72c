/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.io.Serializable;
import java.util.List;

import io.github.redlock.CurrentLock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.ProxyType;
import org.springframework.context.annotation.Proxyable;
import org.springframework.core.NestedExceptionUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the startup rejects a final class only if Spring would have to extend it.
 */
class ProxyTypesTests {

	private final ApplicationContextRunner subclassesByDefault = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				AopAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory");

	private final ApplicationContextRunner interfacesByDefault = this.subclassesByDefault
		.withPropertyValues("spring.aop.proxy-target-class=false");

	@ParameterizedTest
	@ValueSource(classes = { FinalWithInterfaces.class, FinalWithListedInterface.class, FinalFromBeanMethod.class,
			LazyRecord.class })
	void finalClassThatAsksForInterfacesIsLocked(Class<?> type) {
		assertLockedByJdkProxy(this.subclassesByDefault.withUserConfiguration(type));
	}

	@ParameterizedTest
	@ValueSource(classes = { FinalShop.class, FinalWithInheritedInterface.class })
	void finalClassIsLockedIfInterfacesAreTheDefault(Class<?> type) {
		assertLockedByJdkProxy(this.interfacesByDefault.withUserConfiguration(type));
	}

	@Test
	void rejectsFinalClassIfSubclassesAreTheDefault() {
		assertRejected(this.subclassesByDefault.withUserConfiguration(FinalShop.class), "the class is final",
				"@Proxyable(INTERFACES)");
	}

	@Test
	void namesBeanMethodIfSpringIgnoresAnnotationOnClass() {
		assertRejected(this.subclassesByDefault.withUserConfiguration(PlainBeanMethod.class), "the class is final",
				"on the @Bean method");
	}

	@ParameterizedTest
	@ValueSource(classes = { FinalWithTargetClass.class, FinalWithMarker.class })
	void rejectsFinalClassThatNeedsSubclassDespiteTheDefault(Class<?> type) {
		assertRejected(this.interfacesByDefault.withUserConfiguration(type), "the class is final",
				"Remove the 'final'");
	}

	@Test
	void methodOutsideInterfacesIsLockedIfBeanAsksForSubclass() {
		this.interfacesByDefault.withUserConfiguration(OpenWithTargetClass.class)
			.run((context) -> assertThat(context.getBean(OpenWithTargetClass.class).sell()).containsExactly("stock"));
	}

	@Test
	void rejectsMethodOfInterfaceThatIsNotExposed() {
		assertRejected(this.subclassesByDefault.withUserConfiguration(OpenWithOtherInterface.class), "uses a JDK proxy",
				"@Proxyable(TARGET_CLASS)");
	}

	private static void assertLockedByJdkProxy(ApplicationContextRunner runner) {
		runner.run((context) -> {
			Shop shop = context.getBean(Shop.class);
			assertThat(AopUtils.isJdkDynamicProxy(shop)).isTrue();
			assertThat(shop.sell()).containsExactly("stock");
		});
	}

	private static void assertRejected(ApplicationContextRunner runner, String reason, String action) {
		runner.run((context) -> {
			assertThat(context).hasFailed();
			assertThat(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure()))
				.hasMessageContaining(reason)
				.isInstanceOfSatisfying(RedlockConfigurationException.class,
						(failure) -> assertThat(failure.getAction()).contains(action));
		});
	}

	interface Shop {

		List<String> sell();

	}

	abstract static class AbstractShop implements Shop {

		@Override
		@DistributedLock("stock")
		public List<String> sell() {
			return CurrentLock.get().resources();
		}

	}

	static final class FinalShop extends AbstractShop implements Shop {

	}

	static final class FinalWithInheritedInterface extends AbstractShop {

	}

	@Proxyable(ProxyType.INTERFACES)
	static final class FinalWithInterfaces extends AbstractShop {

	}

	@Proxyable(interfaces = Shop.class)
	static final class FinalWithListedInterface extends AbstractShop {

	}

	static class FinalFromBeanMethod {

		@Bean
		@Proxyable(ProxyType.INTERFACES)
		Shop shop() {
			return new FinalShop();
		}

	}

	static class PlainBeanMethod {

		@Bean
		Shop shop() {
			return new FinalWithInterfaces();
		}

	}

	@Lazy
	@Proxyable(ProxyType.INTERFACES)
	record LazyRecord() implements Shop {

		@Override
		@DistributedLock("stock")
		public List<String> sell() {
			return CurrentLock.get().resources();
		}

	}

	@Proxyable(ProxyType.TARGET_CLASS)
	static final class FinalWithTargetClass extends AbstractShop implements Shop {

	}

	@Proxyable(ProxyType.INTERFACES)
	record FinalWithMarker() implements Serializable {

		@DistributedLock("stock")
		public void sell() {
		}

	}

	@Proxyable(ProxyType.TARGET_CLASS)
	static class OpenWithTargetClass implements Runnable {

		@DistributedLock("stock")
		public List<String> sell() {
			return CurrentLock.get().resources();
		}

		@Override
		public void run() {
		}

	}

	@Proxyable(interfaces = Runnable.class)
	static class OpenWithOtherInterface extends AbstractShop implements Runnable {

		@Override
		public void run() {
		}

	}

}
