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
 * Uses in-memory locks without Spring, as the testing guide describes. The examples of
 * that guide are in the {@code com.example} package.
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
