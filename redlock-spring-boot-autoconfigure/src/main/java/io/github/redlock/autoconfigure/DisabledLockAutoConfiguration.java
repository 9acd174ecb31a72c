/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import io.github.redlock.Redlock;
import io.github.redlock.internal.aop.DistributedLockAdvisor;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;

/**
 * Auto-configuration that gives annotated methods a no-op {@code LockHandle} if
 * {@code redlock.enabled} is {@code false}. The no-op handle keeps calls to
 * {@code CurrentLock} working.
 */
@AutoConfiguration(after = DistributedLockAutoConfiguration.class)
@ConditionalOnBooleanProperty(name = "redlock.enabled", havingValue = false)
@ConditionalOnMissingBean(Redlock.class)
@Import(DistributedLockAutoConfiguration.ProxyCreatorRegistrar.class)
final class DisabledLockAutoConfiguration {

	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	static DistributedLockAdvisor disabledLockAdvisor(ObjectProvider<Redlock> redlock,
			ConfigurableListableBeanFactory beanFactory) {
		return new DistributedLockAdvisor(redlock::getObject, beanFactory, false);
	}

}
