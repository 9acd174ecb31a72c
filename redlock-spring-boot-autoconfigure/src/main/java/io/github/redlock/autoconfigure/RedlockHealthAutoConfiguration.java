/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.Map;

import io.github.redlock.Redlock;
import io.github.redlock.actuate.RedlockHealthIndicator;
import io.github.redlock.internal.boot.RedlockFactory;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Auto-configuration for the {@link RedlockHealthIndicator}. If there are several node
 * sets, a composite contributor reports each set separately. Set
 * {@code management.health.redlock.enabled=false} to disable the indicator.
 *
 * @since 1.0.0
 */
@AutoConfiguration(after = RedlockAutoConfiguration.class,
		beforeName = "org.springframework.boot.health.autoconfigure.contributor.HealthContributorAutoConfiguration")
@ConditionalOnClass(name = { "org.springframework.boot.health.contributor.HealthIndicator",
		"org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator" })
@ConditionalOnBean(RedlockFactory.class)
public final class RedlockHealthAutoConfiguration {

	/**
	 * Create a new instance.
	 */
	public RedlockHealthAutoConfiguration() {
	}

	/**
	 * Defines the health contributor bean. This configuration is nested so that the
	 * enclosing class can be introspected without Spring Boot's health module.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnEnabledHealthIndicator("redlock")
	static final class HealthIndicatorConfiguration {

		@Bean
		@ConditionalOnMissingBean(name = { "redlockHealthIndicator", "redlockHealthContributor" })
		HealthContributor redlockHealthContributor(RedlockFactory redlockFactory, ListableBeanFactory beanFactory) {
			// Force the creation of all Redlock beans, so that every node set is
			// reported even if lazy initialization is enabled.
			beanFactory.getBeansOfType(Redlock.class);
			Map<String, Redlock> sets = redlockFactory.clients();
			if (sets.isEmpty()) {
				HealthIndicator unknown = () -> Health.unknown()
					.withDetail("reason", "The Redlock bean is not auto-configured")
					.build();
				return unknown;
			}
			return (sets.size() == 1) ? new RedlockHealthIndicator(sets.values().iterator().next())
					: CompositeHealthContributor.fromMap(sets, RedlockHealthIndicator::new);
		}

	}

}
