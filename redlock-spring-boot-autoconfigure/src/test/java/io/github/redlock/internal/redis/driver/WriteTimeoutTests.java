/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.time.Duration;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link WriteTimeout}. */
class WriteTimeoutTests {

	private static final long TIMEOUT = 800;

	private final WriteTimeout timeout = new WriteTimeout(Duration.ofNanos(TIMEOUT));

	@BeforeEach
	void beginWrite() {
		this.timeout.recordProgress();
	}

	@Test
	void endsAfterTimeoutWithoutProgress() {
		long now = 0;
		for (long delay = this.timeout.check(now); delay > 0; delay = this.timeout.check(now)) {
			now += delay;
		}
		assertThat(now).isEqualTo(TIMEOUT);
	}

	@Test
	void slowWriteDoesNotTimeOut() {
		for (long now = 0; now < 10 * TIMEOUT; now++) {
			if (now % (TIMEOUT - 1) == 0) {
				this.timeout.recordProgress();
			}
			assertThat(this.timeout.check(now)).isPositive();
		}
	}

	@Test
	void pauseOfThisProcessDoesNotUseUpTimeout() {
		this.timeout.check(0);
		assertThat(this.timeout.check(10 * TIMEOUT)).isPositive();
	}

}
