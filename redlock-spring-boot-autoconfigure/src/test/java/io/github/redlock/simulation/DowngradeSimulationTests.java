/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.util.List;
import java.util.stream.LongStream;

import io.github.redlock.simulation.DowngradeSimulation.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the {@link DowngradeSimulation} with fixed seeds. */
class DowngradeSimulationTests {

	@Test
	void invariantsHoldForFewSeeds() {
		run(0, 6);
	}

	@Test
	@Tag("long")
	void invariantsHoldForManySeeds() {
		run(6, Integer.getInteger("simulation.downgrade-seeds", 60));
	}

	private static void run(int from, int to) {
		List<Result> results = LongStream.range(from, to).parallel().mapToObj((seed) -> {
			Result result = DowngradeSimulation.run(seed);
			assertThat(result.failure()).as("seed %d", seed).isNull();
			return result;
		}).toList();
		assertThat(results.stream().mapToInt(Result::downgrades).sum()).isGreaterThan(to - from);
	}

}
