/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link Pacing}. */
class PacingTests {

	private static final long NETWORK = 1_000_000;

	private static final long REPLICA = 4_000_000;

	private final Pacing pacing = new Pacing();

	@Test
	void batchAfterWaitIsDueWhenTheReplicasHaveAnswered() {
		this.pacing.recordRoundTrip(NETWORK, false);
		for (int i = 0; i < 10_000; i++) {
			this.pacing.recordRoundTrip(NETWORK + REPLICA, true);
		}
		assertThat(this.pacing.delay(0, true)).isBetween(REPLICA, REPLICA + NETWORK / 4);
		assertThat(this.pacing.delay(0, false)).isLessThan(NETWORK / 4);
	}

	@Test
	void fastReleaseDoesNotShortenTheIntervalAfterWait() {
		this.pacing.recordRoundTrip(NETWORK, false);
		this.pacing.recordRoundTrip(NETWORK + REPLICA, true);
		this.pacing.recordRoundTrip(NETWORK, false);
		assertThat(this.pacing.delay(0, true)).isGreaterThan(REPLICA);
	}

}
