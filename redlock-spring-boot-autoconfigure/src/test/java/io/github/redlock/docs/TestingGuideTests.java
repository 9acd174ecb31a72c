/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import java.time.Duration;

import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the examples of the testing guide that do not need a Spring Boot application. The
 * other examples are in the {@code com.example} package.
 */
class TestingGuideTests {

	@Test
	void returnsEmptyIfLockIsHeld() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			locks.hold("report", Duration.ofMinutes(1));
			assertThat(locks.getRedlock().tryAcquire("report")).isEmpty();
		}
	}

}
