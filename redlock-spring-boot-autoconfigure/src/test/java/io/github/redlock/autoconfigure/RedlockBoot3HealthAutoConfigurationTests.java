/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the part of {@link RedlockBoot3HealthAutoConfiguration} that needs no class of
 * Spring Boot 3. The compatibility tests cover its health indicator.
 */
class RedlockBoot3HealthAutoConfigurationTests {

	private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();

	@Test
	void leavesHealthBeansToStartupDuringAotProcessing() {
		TestPropertyValues.of(AbstractAotProcessor.AOT_PROCESSING + "=true")
			.applyToSystemProperties(() -> adjustBeans(new MockEnvironment()));
		assertThat(this.beans.getBeanDefinitionNames()).isEmpty();
	}

	@Test
	void leavesHealthCheckOfSpringBootAlone() {
		this.beans.registerBeanDefinition("redisHealthContributor", new RootBeanDefinition(Object.class));
		adjustBeans(new MockEnvironment().withProperty("management.health.redlock.enabled", "false"));
		assertThat(this.beans.getBeanDefinitionNames()).containsExactly("redisHealthContributor");
	}

	@Test
	void findsHealthClassesWithClassLoaderOfApplication() {
		this.beans.setBeanClassLoader(new StubClassLoader(RedlockBoot3HealthAutoConfiguration.INDICATOR));
		adjustBeans(new MockEnvironment());
		assertThat(this.beans.getBean("&redlockHealthIndicator", FactoryBean.class).getObjectType().getName())
			.isEqualTo(RedlockBoot3HealthAutoConfiguration.INDICATOR);
	}

	private void adjustBeans(MockEnvironment environment) {
		RedlockBoot3HealthAutoConfiguration.redlockBoot3Health(environment)
			.postProcessBeanDefinitionRegistry(this.beans);
	}

}
