/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * Shortens the shutdown timeout of a test context. A context otherwise waits for ten
 * seconds if a lock is still held, or if its client runs in virtual time.
 */
public final class ShortShutdown {

	private ShortShutdown() {
	}

	public static ApplicationContextRunner apply(ApplicationContextRunner runner) {
		return runner.withConfiguration(AutoConfigurations.of(LifecycleAutoConfiguration.class))
			.withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=100ms");
	}

}
