/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the {@link SplitVoteSimulation} with fixed seeds. */
class SplitVoteSimulationTests {

	@Test
	void jobRunsOnceForFewSeeds() {
		run(0, SplitVoteSimulation.COMBINATIONS);
	}

	@Test
	@Tag("long")
	void jobRunsOnceForManySeeds() {
		run(SplitVoteSimulation.COMBINATIONS, 10 * SplitVoteSimulation.COMBINATIONS);
	}

	private static void run(int from, int to) {
		assertThat(LongStream.range(from, to))
			.allSatisfy((seed) -> assertThat(new SplitVoteSimulation().apply(seed)).isNull());
	}

}
