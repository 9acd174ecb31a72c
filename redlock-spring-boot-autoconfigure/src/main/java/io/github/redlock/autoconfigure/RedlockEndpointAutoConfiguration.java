/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import io.github.redlock.actuate.RedlockEndpoint;
import io.github.redlock.internal.boot.RedlockFactory;
import io.github.redlock.internal.boot.properties.CurrentProperties;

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

	/**
	 * Create a new instance.
	 */
	public RedlockEndpointAutoConfiguration() {
	}

	/** Matches if the endpoint may force the release of a lock. */
	static final class OnUnrestrictedAccessCondition extends SpringBootCondition {

		@Override
		public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
			boolean unrestricted = CurrentProperties.isEndpointUnrestricted(context.getEnvironment());
			return new ConditionOutcome(unrestricted,
					CurrentProperties.ENDPOINT_ACCESS + (unrestricted ? " is" : " is not") + " unrestricted");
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
