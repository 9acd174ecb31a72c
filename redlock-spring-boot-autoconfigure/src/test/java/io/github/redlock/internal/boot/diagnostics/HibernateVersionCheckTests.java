/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.diagnostics;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import jakarta.persistence.EntityManagerFactory;
import org.hibernate.Version;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.MockedStatic;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mockStatic;

/** Tests for {@link HibernateVersionCheck}. */
class HibernateVersionCheckTests {

	@AutoClose
	private final MockedStatic<Version> hibernate = mockStatic(Version.class);

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory");

	@ParameterizedTest
	@ValueSource(strings = { "6.6.30.Final", "8.0.0.CR2", "70.0.0.Final" })
	void rejectsUntestedMajorVersionBeforeJpaStarts(String version) {
		use(version);
		this.runner.withBean(EntityManagerFactory.class, () -> {
			throw new NoClassDefFoundError("a class of another Hibernate version");
		})
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("requires Hibernate 7", version)
				.isInstanceOfSatisfying(RedlockConfigurationException.class,
						(failure) -> assertThat(failure.getAction()).contains("hibernate.version",
								"redlock.transactions.detect-stale-reads=false")));
	}

	@Test
	void acceptsLaterMinorVersion() {
		use("7.10.0.Final");
		this.runner.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void acceptsAnyVersionIfEntitiesAreNotChecked() {
		use("8.0.0.Final");
		this.runner.withPropertyValues("redlock.transactions.detect-stale-reads=false")
			.run((context) -> assertThat(context).hasNotFailed());
	}

	private void use(String version) {
		this.hibernate.when(Version::getVersionString).thenReturn(version);
	}

}
