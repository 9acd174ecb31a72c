/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.util.function.LongFunction;

/**
 * An entry point that lets tests run a {@link ChangeSimulation} in a separate class
 * loader.
 */
public final class ChangeFailure implements LongFunction<String> {

	/**
	 * Run a simulation.
	 * @param seed the random seed
	 * @return a description of the violation, or {@code null} if there is none
	 */
	@Override
	public String apply(long seed) {
		return ChangeSimulation.run(seed);
	}

}
