/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the {@link PauseSimulation} with fixed seeds. */
class PauseSimulationTests {

	@Test
	void invariantsHoldForFewSeeds() {
		run(0, 4);
	}

	@Test
	@Tag("long")
	void invariantsHoldForManySeeds() {
		run(4, Integer.getInteger("simulation.pause-seeds", 120));
	}

	private static void run(int from, int to) {
		for (int seed = from; seed < to; seed++) {
			PauseSimulation.Result result = PauseSimulation.run(seed);
			assertThat(result.failure()).as("violation with seed %d", seed).isNull();
			assertThat(result.locks()).as("locks with seed %d", seed).isGreaterThan(1);
		}
	}

}
