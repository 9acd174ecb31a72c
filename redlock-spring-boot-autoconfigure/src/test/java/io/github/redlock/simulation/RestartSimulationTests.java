/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.util.List;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the {@link RestartSimulation} with fixed seeds. */
class RestartSimulationTests {

	@Test
	void invariantsHoldForFewSeeds() {
		run(0, 4);
	}

	@Test
	@Tag("long")
	void invariantsHoldForManySeeds() {
		run(4, 100);
	}

	private static void run(int from, int to) {
		List<RestartSimulation.Result> results = LongStream.range(from, to)
			.parallel()
			.mapToObj(RestartSimulation::run)
			.toList();
		assertThat(results).map(RestartSimulation.Result::failure).containsOnlyNulls();
		assertThat(results).anyMatch((result) -> result.otherHolders() > 0);
	}

}
