/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import io.github.redlock.actuate.RedlockEndpoint;

import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Auto-configuration for the {@link RedlockEndpoint}. This auto-configuration applies if
 * Spring Boot Actuator is on the classpath and the endpoint is exposed.
 *
 * @since 1.0.0
 */
@AutoConfiguration(after = RedlockAutoConfiguration.class)
@ConditionalOnClass(
		name = "org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint")
@ConditionalOnBean(RedlockFactory.class)
public final class RedlockEndpointAutoConfiguration {

	static final String ACCESS = "management.endpoint.redlock.access";

	/**
	 * Create a new instance.
	 */
	public RedlockEndpointAutoConfiguration() {
	}

	/**
	 * Return whether the access is unrestricted. As in Spring Boot's conversion of an
	 * enum, only letters and digits count. The enum itself is absent without Actuator.
	 */
	static boolean isUnrestricted(Environment environment) {
		return environment.getProperty(ACCESS, "").replaceAll("[^\\p{L}\\d]", "").equalsIgnoreCase("unrestricted");
	}

	/** Matches if the endpoint may force the release of a lock. */
	static final class OnUnrestrictedAccessCondition extends SpringBootCondition {

		@Override
		public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
			boolean unrestricted = isUnrestricted(context.getEnvironment());
			return new ConditionOutcome(unrestricted, ACCESS + (unrestricted ? " is" : " is not") + " unrestricted");
		}

	}

	/**
	 * Defines the endpoint bean. This configuration is nested so that the enclosing class
	 * can be introspected without Spring Boot Actuator.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnAvailableEndpoint(RedlockEndpoint.class)
	static final class EndpointConfiguration {

		@Bean
		@ConditionalOnMissingBean(RedlockEndpoint.class)
		@Conditional(OnUnrestrictedAccessCondition.class)
		RedlockEndpoint.Unrestricted unrestrictedRedlockEndpoint(RedlockFactory redlockFactory) {
			return new RedlockEndpoint.Unrestricted(redlockFactory::clients);
		}

		@Bean
		@ConditionalOnMissingBean
		RedlockEndpoint redlockEndpoint(RedlockFactory redlockFactory) {
			return new RedlockEndpoint(redlockFactory::clients);
		}

	}

}
