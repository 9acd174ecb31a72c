/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.time.Duration;

import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.core.options.LockSettings;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link BoundedWait}.
 */
class BoundedWaitTests {

	@Test
	void limitIsTtlOfCallAndOtherOptionsRemain() {
		LockOptions.Builder options = LockOptions.builder().ttl(Duration.ofSeconds(7)).mode(LockMode.READ);
		assertThat(BoundedWait.limit(options.build(), LockSettings.DEFAULTS))
			.isEqualTo(options.waitTime(Duration.ofSeconds(7)).build());
	}

}
