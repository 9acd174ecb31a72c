/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Checks in the default build that the {@link Mutants} still fit the production code. The
 * long build runs them in {@link MutantTests}.
 */
class MutantSourceTests {

	private static List<Mutant> all() {
		return Stream
			.of(Mutants.ALL, Mutants.SHARING, Mutants.CONTENTION, Mutants.CHANGES, Mutants.RESTARTS, Mutants.PAUSES,
					Mutants.FAILOVERS, Mutants.DOWNGRADES, Mutants.FAST_PATHS, Mutants.SPLIT_VOTES)
			.flatMap(List::stream)
			.toList();
	}

	/**
	 * Most mutants are compiled together, because one compilation for each would be slow.
	 */
	@Test
	void everyMutantMatchesAndCompiles() {
		assertThat(all()).allSatisfy((mutant) -> assertThatNoException().isThrownBy(() -> mutant.applyTo(Map.of())));
		for (List<Mutant> remaining = all(); !remaining.isEmpty();) {
			Map<String, String> sources = Map.of();
			List<Mutant> overlapping = new ArrayList<>();
			for (Mutant mutant : remaining) {
				try {
					sources = mutant.applyTo(sources);
				}
				catch (IllegalStateException ex) {
					overlapping.add(mutant);
				}
			}
			new MutantClassLoader(sources);
			remaining = overlapping;
		}
	}

}
