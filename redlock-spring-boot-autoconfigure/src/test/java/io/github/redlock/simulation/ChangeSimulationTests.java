/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.util.Objects;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the {@link ChangeSimulation} with fixed seeds. */
@Tag("long")
class ChangeSimulationTests {

	@Test
	void invariantsHoldForManySeeds() {
		assertThat(failures(0, 30)).isEmpty();
	}

	private static String[] failures(long from, long to) {
		return LongStream.range(from, to).parallel().mapToObj((seed) -> {
			String failure = ChangeSimulation.run(seed);
			return (failure != null) ? "seed " + seed + ": " + failure : null;
		}).filter(Objects::nonNull).toArray(String[]::new);
	}

}
