/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the {@link FastPathSimulation}. */
class FastPathSimulationTests {

	@Test
	void fastPathsHaveSameResultsAsGeneralPath() {
		for (long seed = 0; seed < 300; seed++) {
			assertThat(new FastPathSimulation().apply(seed)).as("seed %d", seed).isNull();
		}
	}

}
