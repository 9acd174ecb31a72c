/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.github.redlock.CurrentLock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.support.SecondProxyCreator;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/**
 * Tests that this library makes Spring create no foreign bean before all post-processors
 * and advisors exist. Such a bean can silently miss advice, such as its transactions.
 */
class EarlyBeansTests {

	private static final Predicate<String> OURS = (name) -> name.startsWith("io.github.redlock.");

	/** The singletons that exist when Spring has registered the post-processors. */
	private final Set<String> early = new HashSet<>();

	private final ApplicationContextRunner runner = new ApplicationContextRunner(Context::new)
		.withConfiguration(autoConfigurations(OURS))
		.withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory", "redlock.sets.other.key-prefix=other:",
				"management.endpoints.web.exposure.include=redlock")
		.withBean(SimpleMeterRegistry.class);

	@ParameterizedTest
	@CsvSource({ "false, false", "false, true", "true, false", "true, true" })
	void postProcessorsCreateNoAdvisorOrOtherBean(boolean fencing, boolean secondCreator) {
		(secondCreator ? this.runner.withUserConfiguration(SecondProxyCreator.class) : this.runner)
			.withUserConfiguration(Application.class)
			.withPropertyValues("redlock.fencing.jdbc.enabled=" + fencing)
			.run((context) -> {
				assertThat(context).hasNotFailed();
				assertThat(this.early).contains("distributedLockProxyValidator")
					.doesNotContain("distributedLockAdvisor", "libraryAdvisor", "reports", "untypedFactory");
			});
	}

	/** A bean that is created during the creation of an advisor misses that advisor. */
	@Test
	void advisorCreatesNoOtherBean() {
		this.runner.withUserConfiguration(Application.class)
			.withBean(BeanPostProcessor.class, () -> new BeanPostProcessor() {
			})
			.run((context) -> {
				assertThat(context.getBean(Reports.class).isLocked()).isTrue();
				assertThat(this.early).contains("distributedLockAdvisor", "libraryAdvisor")
					.doesNotContain("reports", "untypedFactory");
			});
	}

	/**
	 * Spring Boot orders an auto-configuration after another by moving the other forward,
	 * together with its post-processors. If Actuator's post-processor precedes those of
	 * Apache Shiro, the services of a realm lose their transactions.
	 */
	@Test
	void otherAutoConfigurationsKeepTheirOrder() {
		assertThat(sortedNames(autoConfigurations((name) -> true))).filteredOn(OURS.negate())
			.anyMatch((name) -> name.endsWith(".MetricsAutoConfiguration"))
			.anyMatch((name) -> name.endsWith(".DataRedisAutoConfiguration"))
			.containsExactlyElementsOf(sortedNames(autoConfigurations(OURS.negate())));
	}

	private static AutoConfigurations autoConfigurations(Predicate<String> filter) {
		ClassLoader loader = EarlyBeansTests.class.getClassLoader();
		return AutoConfigurations.of(ImportCandidates.load(AutoConfiguration.class, loader)
			.getCandidates()
			.stream()
			.filter(filter)
			.map((name) -> ClassUtils.resolveClassName(name, loader))
			.toArray(Class<?>[]::new));
	}

	private static List<String> sortedNames(AutoConfigurations configurations) {
		return Stream.of(Configurations.getClasses(configurations)).map(Class::getName).toList();
	}

	private final class Context extends AnnotationConfigApplicationContext {

		/** Spring calls this method directly after registering the post-processors. */
		@Override
		protected void initMessageSource() {
			EarlyBeansTests.this.early.addAll(List.of(getBeanFactory().getSingletonNames()));
			super.initMessageSource();
		}

	}

	static class Application {

		@Bean
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static NameMatchMethodPointcutAdvisor libraryAdvisor() {
			return new NameMatchMethodPointcutAdvisor((MethodInterceptor) MethodInvocation::proceed);
		}

		@Bean
		static Reports reports() {
			return new Reports();
		}

		/** Any search by type creates this factory, to learn the type of its product. */
		@Bean
		static FactoryBean<?> untypedFactory(Reports reports) {
			return mock();
		}

	}

	static class Reports {

		@DistributedLock("reports")
		public boolean isLocked() {
			return CurrentLock.find().isPresent();
		}

	}

}
