/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.diagnostics;

import java.util.regex.Pattern;

import io.github.redlock.RedlockConfigurationException;

import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;

/**
 * Refuses an unsupported Spring Boot version before any bean is defined. Older versions
 * would fail later with a linkage error. This class must work with those versions.
 */
final class SpringBootVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext>, Ordered {

	private static final Pattern UNSUPPORTED = Pattern.compile("([1-3]\\.\\d+|4\\.[01])\\..*|4\\.2\\.0(-.*)?");

	@Override
	public void initialize(ConfigurableApplicationContext context) {
		check(String.valueOf(SpringBootVersion.getVersion()));
	}

	static void check(String version) {
		if (UNSUPPORTED.matcher(version).matches()) {
			throw new RedlockConfigurationException(
					"Redlock requires Spring Boot 4.2.1 or later, but this application uses Spring Boot " + version
							+ ".",
					"Upgrade Spring Boot.");
		}
	}

	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

}
