/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.properties;

import java.util.Map;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a {@code redlock:} block that is indented under {@code spring:}. */
class IndentedPropertiesTests {

	private static final String SECRET = "s3cret";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory");

	@ParameterizedTest
	@ValueSource(strings = { "nodes", "nodes[0]", "nodes[0].password", "key-prefix", "keyPrefix",
			"fencing.jdbc.enabled", "locks.order.wait-time", "sets.other.nodes", "credentials.first.password" })
	void rejectsKnownPropertyWithoutShowingItsValue(String property) {
		this.runner.withPropertyValues("spring.redlock." + property + "=" + SECRET)
			.run(IndentedPropertiesTests::assertRejected);
	}

	@ParameterizedTest
	@ValueSource(strings = { "SPRING_REDLOCK_NODES", "SPRING_REDLOCK_NODES_0_HOST", "SPRING_REDLOCK_KEYPREFIX",
			"SPRING_REDLOCK_KEY_PREFIX", "SPRING_REDLOCK_FENCING_JDBC_TABLE_NAME" })
	void rejectsKnownEnvironmentVariable(String variable) {
		withVariable(variable).run(IndentedPropertiesTests::assertRejected);
	}

	@ParameterizedTest
	@ValueSource(strings = { "app.redlock.nodes", "spring.data.redlock.nodes", "management.health.redlock.enabled",
			"spring.redlock", "spring.redlock.enabled", "spring.redlock.retry", "spring.redlock.nodes[0].weight",
			"spring.redlock.ttl.seconds", "spring.redlocks.nodes" })
	void acceptsPropertyOfApplication(String property) {
		this.runner.withPropertyValues(property + "=true").run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@ValueSource(strings = { "SPRING_REDLOCK_PORT", "SPRING_REDLOCK_SERVICE_HOST" })
	void acceptsServiceLinkOfKubernetes(String variable) {
		withVariable(variable).run((context) -> assertThat(context).hasNotFailed());
	}

	private ApplicationContextRunner withVariable(String name) {
		String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
		return this.runner.withInitializer((context) -> context.getEnvironment()
			.getPropertySources()
			.replace(source, new SystemEnvironmentPropertySource(source, Map.of(name, SECRET))));
	}

	private static void assertRejected(AssertableApplicationContext context) {
		assertThat(context).getFailure()
			.isInstanceOfSatisfying(RedlockConfigurationException.class,
					(ex) -> assertThat(ex.getMessage() + ex.getAction()).startsWith("spring.redlock.")
						.contains("indentation", "remove 'spring'")
						.doesNotContain(SECRET));
	}

}
