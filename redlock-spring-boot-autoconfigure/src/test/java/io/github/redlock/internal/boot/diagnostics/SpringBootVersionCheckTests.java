/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.diagnostics;

import io.github.redlock.RedlockConfigurationException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** Tests for {@link SpringBootVersionCheck}. */
class SpringBootVersionCheckTests {

	@ParameterizedTest
	@ValueSource(strings = { "2.7.18", "3.5.16", "4.0.11", "4.1.4", "4.2.0" })
	void refusesOldVersionByName(String version) {
		assertThatExceptionOfType(RedlockConfigurationException.class)
			.isThrownBy(() -> SpringBootVersionCheck.check(version))
			.withMessageContainingAll("4.2.1 or later", version);
	}

	@ParameterizedTest
	@ValueSource(strings = { "4.2.1", "4.2.10", "4.3.0-RC1", "4.10.1", "11.0.0" })
	void acceptsSupportedVersion(String version) {
		assertThatNoException().isThrownBy(() -> SpringBootVersionCheck.check(version));
	}

}
