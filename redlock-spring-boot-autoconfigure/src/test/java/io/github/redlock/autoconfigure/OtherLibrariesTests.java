/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import io.github.redlock.CurrentLock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.annotation.DistributedLock;
import org.aopalliance.intercept.MethodInterceptor;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that no bean of this library makes another library omit one of its own.
 */
class OtherLibrariesTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withPropertyValues("redlock.mode=in-memory")
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class,
				AopAutoConfiguration.class));

	@ParameterizedTest
	@ValueSource(strings = { "spring.aop.auto=true", "spring.aop.auto=false" })
	void keepsAdviceOfLibraryWithItsOwnProxyCreator(String property) {
		this.runner.withConfiguration(AutoConfigurations.of(LibraryWithCreator.class))
			.withPropertyValues(property)
			.withBean(DefaultReports.class)
			.run((context) -> {
				Reports reports = context.getBean(Reports.class);
				assertThatExceptionOfType(SecurityException.class).isThrownBy(reports::print);
				assertThat(reports.isLocked()).isTrue();
			});
	}

	@Test
	void namesFixIfSecondCreatorHidesLockedMethod() {
		this.runner.withConfiguration(AutoConfigurations.of(LibraryWithCreator.class))
			.withPropertyValues("spring.aop.auto=false")
			.withBean(Controller.class)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("Controller.take", "JDK proxy")
				.asInstanceOf(InstanceOfAssertFactories.type(RedlockConfigurationException.class))
				.extracting(RedlockConfigurationException::getAction)
				.asString()
				.contains("aspectjweaver", "spring.aop.auto=false"));
	}

	/** Has the condition of Apache Shiro's auto-configuration. */
	@AutoConfiguration(after = { DistributedLockAutoConfiguration.class, AopAutoConfiguration.class })
	static class LibraryWithCreator {

		@Bean
		@ConditionalOnMissingBean(name = AopConfigUtils.AUTO_PROXY_CREATOR_BEAN_NAME)
		static DefaultAdvisorAutoProxyCreator creator() {
			return new DefaultAdvisorAutoProxyCreator();
		}

		@Bean
		static NameMatchMethodPointcutAdvisor rejectingAdvisor() {
			var advisor = new NameMatchMethodPointcutAdvisor((MethodInterceptor) (invocation) -> {
				throw new SecurityException();
			});
			advisor.setMappedName("print");
			return advisor;
		}

	}

	interface Reports {

		void print();

		boolean isLocked();

	}

	static class DefaultReports implements Reports {

		@Override
		public void print() {
		}

		@Override
		@DistributedLock("reports")
		public boolean isLocked() {
			return CurrentLock.find().isPresent();
		}

	}

	static class Controller {

		@DistributedLock("stock")
		public void take() {
		}

	}

}
