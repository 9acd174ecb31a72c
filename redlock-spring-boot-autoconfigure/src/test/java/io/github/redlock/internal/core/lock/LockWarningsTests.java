/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.List;

import io.github.redlock.support.LogCapture;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link LockWarnings}. */
class LockWarningsTests {

	private final VirtualTime time = new VirtualTime();

	private final LockWarnings warnings = new LockWarnings(this.time);

	@Test
	void logsEachIncidentOncePerHour() {
		for (int expected : List.of(3, 0, 3)) {
			assertThat(LogCapture.during(() -> {
				this.warnings.keptLease("order", List.of("a"));
				this.warnings.keptLease("", List.of("a"));
				this.warnings.keyWithoutExpiry(List.of("a"));
			})).hasSize(expected);
			this.time.advance(Duration.ofMinutes(30));
		}
	}

}
