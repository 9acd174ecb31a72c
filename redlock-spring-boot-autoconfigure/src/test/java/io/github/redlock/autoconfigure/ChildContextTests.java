/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.github.redlock.CurrentLock;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.UserConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for child contexts that share the {@link Redlock} of their parent.
 */
class ChildContextTests {

	private static final String[] PROPERTIES = { "spring.main.banner-mode=off", "redlock.mode=in-memory",
			"redlock.sets.other.key-prefix=x", "app.where=here" };

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
			AopAutoConfiguration.class })
	@Import(ParentService.class)
	static class Parent {

	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
			AopAutoConfiguration.class })
	@Import(ChildService.class)
	static class Child {

	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration(DistributedLockAutoConfiguration.class)
	@Import(ChildService.class)
	static class ChildWithAnnotations {

	}

	@Configuration(proxyBeanMethods = false)
	@Import(ChildService.class)
	static class BareChild {

	}

	static class ParentService {

		@DistributedLock(key = "${app.where}")
		public int lockedResourceCount() {
			return CurrentLock.get().resources().size();
		}

	}

	static class ChildService {

		@Autowired
		private Redlock redlock;

		@Autowired
		@Qualifier("other")
		private Redlock other;

		@DistributedLock(key = "'a' + @names")
		public boolean isLocked() {
			return CurrentLock.find().isPresent();
		}

		@DistributedLock(name = "b", redlock = "other")
		public boolean isLockedOnOtherSet() {
			return CurrentLock.find().isPresent();
		}

		public Redlock redlock() {
			return this.redlock;
		}

		public Redlock other() {
			return this.other;
		}

	}

	static class Probe implements BooleanSupplier {

		@Override
		@DistributedLock("probe")
		public boolean getAsBoolean() {
			return CurrentLock.find().isPresent();
		}

	}

	@Lazy
	static class CircularProbe extends Probe {

		@Autowired
		BooleanSupplier self;

	}

	static class ProbeFactory implements FactoryBean<BooleanSupplier> {

		@Override
		public BooleanSupplier getObject() {
			return new Probe();
		}

		@Override
		public Class<?> getObjectType() {
			return BooleanSupplier.class;
		}

	}

	static class PrototypeUser {

		@Autowired
		@Qualifier("prototype")
		BooleanSupplier probe;

	}

	@Lazy
	static class LaterBeans {

		@Bean
		Probe lazy() {
			return new Probe();
		}

		@Bean
		Object hidden() {
			return new Probe();
		}

		@Bean
		@Scope("prototype")
		Probe prototype() {
			return new Probe();
		}

		@Bean
		@Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
		Probe scoped() {
			return new Probe();
		}

		@Bean
		BooleanSupplier otherProxy() {
			return (BooleanSupplier) new ProxyFactory(new Probe()).getProxy();
		}

		@Bean
		BooleanSupplier unlocked() {
			return () -> false;
		}

	}

	private static void assertSharesLocksWithParent(ConfigurableApplicationContext child) {
		ChildService service = child.getBean(ChildService.class);
		assertThat(service.isLocked()).isTrue();
		assertThat(service.isLockedOnOtherSet()).isTrue();
		assertThat(service.redlock()).isSameAs(child.getParent().getBean(Redlock.class));
		assertThat(service.other()).isSameAs(child.getParent().getBean("otherRedlock"));
		assertThat(child.getBean(InMemoryNodes.class)).isSameAs(child.getParent().getBean(InMemoryNodes.class));
		assertThat(child.getParent().getBean(ParentService.class).lockedResourceCount()).isEqualTo(1);
	}

	@Test
	void autoConfiguredChildUsesRedlockOfParent() {
		try (ConfigurableApplicationContext child = new SpringApplicationBuilder(Parent.class)
			.web(WebApplicationType.NONE)
			.properties(PROPERTIES)
			.child(Child.class)
			.web(WebApplicationType.NONE)
			.initializers((context) -> context.getBeanFactory().registerSingleton("names", "1"))
			.run()) {
			assertSharesLocksWithParent(child);
		}
	}

	@Test
	void childWithOnlyAnnotationSupportUsesRedlockOfParent() {
		try (ConfigurableApplicationContext child = new SpringApplicationBuilder(Parent.class)
			.web(WebApplicationType.NONE)
			.properties(PROPERTIES)
			.child(ChildWithAnnotations.class)
			.web(WebApplicationType.NONE)
			.initializers((context) -> context.getBeanFactory().registerSingleton("names", "1"))
			.run()) {
			assertSharesLocksWithParent(child);
		}
	}

	@Test
	void rejectsAnnotatedBeanInChildWithoutAutoConfiguration() {
		new ApplicationContextRunner().withConfiguration(UserConfigurations.of(Parent.class))
			.withPropertyValues(PROPERTIES)
			.run((parent) -> {
				try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
					child.setParent(parent);
					child.register(BareChild.class);
					assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(child::refresh)
						.withMessageContainingAll("ChildService", "is in a child context")
						.satisfies((ex) -> assertThat(ex.getAction()).contains("@ImportAutoConfiguration"));
				}
				assertThat(parent.getBean(ParentService.class).lockedResourceCount()).isEqualTo(1);
			});
	}

	private static void withChild(Consumer<AnnotationConfigApplicationContext> test) {
		new ApplicationContextRunner().withConfiguration(UserConfigurations.of(Parent.class))
			.withPropertyValues(PROPERTIES)
			.run((parent) -> {
				try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
					child.setParent(parent);
					test.accept(child);
				}
			});
	}

	private static void assertRejected(ThrowingCallable action) {
		assertThatException().isThrownBy(action)
			.withMessageContainingAll("Probe.getAsBoolean()", "is in a child context")
			.withStackTraceContaining("@ImportAutoConfiguration");
	}

	@ParameterizedTest
	@ValueSource(strings = { "lazy", "hidden", "prototype", "scoped", "otherProxy" })
	void rejectsLaterBeanInChildWithoutAutoConfiguration(String name) {
		withChild((child) -> {
			child.register(LaterBeans.class);
			child.refresh();
			assertThat(child.getBean("unlocked", BooleanSupplier.class).getAsBoolean()).isFalse();
			assertRejected(() -> child.getBean(name, BooleanSupplier.class).getAsBoolean());
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "lazy", "hidden", "prototype", "scoped" })
	void locksLaterBeanInChildThatAppliesAdvisorOfParent(String name) {
		withChild((child) -> {
			child.register(LaterBeans.class, DefaultAdvisorAutoProxyCreator.class, PrototypeUser.class);
			child.refresh();
			assertThat(child.getBean(name, BooleanSupplier.class).getAsBoolean()).isTrue();
		});
	}

	@Test
	void locksLazyBeanOfCircularReferenceInChildThatAppliesAdvisorOfParent() {
		withChild((child) -> {
			child.register(CircularProbe.class, DefaultAdvisorAutoProxyCreator.class);
			child.refresh();
			assertThat(child.getBean(BooleanSupplier.class).getAsBoolean()).isTrue();
		});
	}

	@Test
	void rejectsPrototypeThatChildHasAlreadyInjected() {
		withChild((child) -> {
			child.register(LaterBeans.class, PrototypeUser.class);
			assertRejected(child::refresh);
		});
	}

	@Test
	void rejectsProductOfFactoryBeanThatChildHasAlreadyInjected() {
		withChild((child) -> {
			child.registerBean("prototype", ProbeFactory.class);
			child.register(PrototypeUser.class);
			assertRejected(child::refresh);
		});
	}

	@Test
	void rejectsEagerBeanWhoseJdkProxyLacksLock() {
		withChild((child) -> {
			child.registerBean(BooleanSupplier.class, () -> new LaterBeans().otherProxy());
			assertRejected(child::refresh);
		});
	}

	@Test
	void closingChildDoesNotCloseRedlockOfParent() {
		new ApplicationContextRunner().withConfiguration(UserConfigurations.of(Parent.class))
			.withPropertyValues(PROPERTIES)
			.run((parent) -> {
				try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
					child.setParent(parent);
					child.register(Child.class);
					child.refresh();
				}
				assertThat(parent.getBean(ParentService.class).lockedResourceCount()).isEqualTo(1);
			});
	}

}
