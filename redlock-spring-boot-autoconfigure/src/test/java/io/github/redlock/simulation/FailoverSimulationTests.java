/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the {@link FailoverSimulation} with fixed seeds. */
class FailoverSimulationTests {

	@Test
	void invariantsHoldForFewSeeds() {
		run(0, 6);
	}

	@Test
	@Tag("long")
	void invariantsHoldForManySeeds() {
		run(6, Integer.getInteger("simulation.failover-seeds", 200));
	}

	private static void run(int from, int to) {
		for (int seed = from; seed < to; seed++) {
			FailoverSimulation.Result result = FailoverSimulation.run(seed);
			assertThat(result.failure()).as("violation with seed %d", seed).isNull();
			assertThat(result.locks()).as("locks with seed %d", seed).isGreaterThan(50);
		}
	}

}
