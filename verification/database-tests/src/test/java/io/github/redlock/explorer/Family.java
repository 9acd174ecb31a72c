/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.List;

/** The groups of generated programs that the build runs, with their budgets. */
enum Family {

	SMALLEST(25), ONE_MORE_STEP(1), TWO_RELATED_STEPS(1), RANDOM(3);

	private static final int RANDOM_PROGRAMS = 150;

	/** The number of runs against a rival for each program. */
	final int schedules;

	Family(int schedules) {
		this.schedules = schedules;
	}

	List<Program> programs(Generator generator, long seed) {
		return switch (this) {
			case SMALLEST -> generator.smallest();
			case ONE_MORE_STEP -> generator.withOneMoreStep();
			case TWO_RELATED_STEPS -> generator.withTwoRelatedSteps();
			case RANDOM -> generator.sample(seed, RANDOM_PROGRAMS);
		};
	}

}
