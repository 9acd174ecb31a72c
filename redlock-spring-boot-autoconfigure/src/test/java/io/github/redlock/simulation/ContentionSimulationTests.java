/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;

import io.github.redlock.simulation.ContentionSimulation.Situation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs {@link ContentionSimulation} on the production code. */
@Tag("long")
class ContentionSimulationTests {

	private static final int SITUATIONS = Situation.values().length;

	@Test
	void waitersAreServedFairlyInEachSituation() {
		assertThat(failures(0, 6 * SITUATIONS)).isEmpty();
	}

	private static List<String> failures(long from, long to) {
		return LongStream.range(from, to).parallel().mapToObj((seed) -> {
			String failure = new ContentionSimulation().apply(seed);
			return (failure != null) ? "seed " + seed + ": " + failure : null;
		}).filter(Objects::nonNull).toList();
	}

}
