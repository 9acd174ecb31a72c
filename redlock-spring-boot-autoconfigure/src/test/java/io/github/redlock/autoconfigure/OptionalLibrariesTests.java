/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import io.github.redlock.Redlock;
import io.github.redlock.actuate.RedlockEndpoint;
import io.github.redlock.actuate.RedlockHealthIndicator;
import io.github.redlock.internal.client.metrics.RedlockMetrics;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.ShortShutdown;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the conditions of the health, endpoint and metrics auto-configurations.
 */
class OptionalLibrariesTests {

	private static final AutoConfigurations CONFIGURATIONS = AutoConfigurations.of(RedlockAutoConfiguration.class,
			DistributedLockAutoConfiguration.class, RedlockHealthAutoConfiguration.class,
			RedlockEndpointAutoConfiguration.class, RedlockMetricsAutoConfiguration.class);

	private final ApplicationContextRunner runner = new ApplicationContextRunner().withConfiguration(CONFIGURATIONS)
		.withConfiguration(AutoConfigurations.of(EndpointAutoConfiguration.class))
		.withBean(MeterRegistry.class, SimpleMeterRegistry::new)
		.withPropertyValues("redlock.mode=in-memory", "management.endpoints.web.exposure.include=*");

	@Test
	void configuresMonitoringBeansWhenLibrariesArePresent() {
		this.runner.run((context) -> {
			assertThat(context).hasSingleBean(RedlockMetrics.class).hasSingleBean(RedlockEndpoint.class);
			assertThat(context.getBean("redlockHealthContributor")).isInstanceOf(RedlockHealthIndicator.class);
			assertThat(context.getBean(RedlockHealthIndicator.class).health().getStatus()).isEqualTo(Status.UP);
			assertThat(context.getBean(RedlockEndpoint.class).sets()).containsOnlyKeys("redlock");
			assertThat(context.getBean(RedlockEndpoint.class).resource("redlock", "a").nodes()).hasSize(3);
		});
	}

	@Test
	void monitorsEachNodeSetSeparately() {
		this.runner.withPropertyValues("redlock.sets.other.key-prefix=x").run((context) -> {
			CompositeHealthContributor composite = context.getBean("redlockHealthContributor",
					CompositeHealthContributor.class);
			assertThat(composite.stream().map(CompositeHealthContributor.Entry::name))
				.containsExactlyInAnyOrder("redlock", "other");
			assertThat(context.getBean(RedlockEndpoint.class).sets()).containsOnlyKeys("redlock", "other");
			assertThat(context.getBean(MeterRegistry.class).get("redlock.nodes.available").gauges()).hasSize(2);
		});
	}

	@Test
	void backsOffWhenLibrariesAreMissing() {
		new ApplicationContextRunner().withConfiguration(CONFIGURATIONS)
			.withPropertyValues("redlock.mode=in-memory")
			.withClassLoader(new FilteredClassLoader(HealthIndicator.class, MeterRegistry.class,
					ConditionalOnAvailableEndpoint.class))
			.run((context) -> assertThat(context).hasNotFailed()
				.hasSingleBean(Redlock.class)
				.doesNotHaveBean("redlockHealthContributor")
				.doesNotHaveBean("redlockMetrics")
				.doesNotHaveBean("redlockEndpoint"));
	}

	@Test
	void backsOffWhenDisabledByProperties() {
		this.runner
			.withPropertyValues("management.health.redlock.enabled=false", "management.endpoint.redlock.access=NONE")
			.run((context) -> assertThat(context).doesNotHaveBean(HealthContributor.class)
				.doesNotHaveBean(RedlockEndpoint.class));
	}

	@ParameterizedTest
	@CsvSource({ "management.endpoint.redlock.access=UNRESTRICTED, true",
			"management.endpoints.access.default=UNRESTRICTED, false",
			"management.endpoints.enabled-by-default=true, false", "management.endpoint.redlock.enabled=true, false" })
	void forcedReleaseRequiresSettingThatNamesIt(String setting, boolean allowed) {
		this.runner.withPropertyValues(setting)
			.run((context) -> assertThat(context.getBean(RedlockEndpoint.class) instanceof RedlockEndpoint.Unrestricted)
				.isEqualTo(allowed));
	}

	@Test
	void healthIsUnknownForCustomRedlockBean() {
		this.runner.with(ShortShutdown::apply)
			.withBean(Redlock.class, () -> new FakeCluster(3).client())
			.run((context) -> assertThat(
					context.getBean("redlockHealthContributor", HealthIndicator.class).health().getStatus())
				.isEqualTo(Status.UNKNOWN));
	}

}
