/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.test;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the reset of {@link InMemoryLocks} that parallel tests share. */
class ParallelResetTests {

	@Test
	void locksAreRemovedWhenLastTestHasEnded() {
		try (InMemoryLocks locks = InMemoryLocks.create()) {
			locks.beforeTest();
			locks.getRedlock().acquire("a");
			locks.beforeTest();
			locks.afterTest();
			assertThat(locks.isHeld("a")).isTrue();
			locks.afterTest();
			assertThat(locks.isHeld("a")).isFalse();
		}
	}

}
