/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import org.junit.jupiter.api.Assumptions;

import org.springframework.util.Assert;

/** Handles the programs that a test needs, but that the build does not provide. */
public final class Programs {

	private Programs() {
	}

	/** Skip the test if a program is missing, or fail it under {@code .ci/run}. */
	public static void assumeInstalled(String program, boolean installed) {
		String message = program + " is not installed; see .ci/run";
		Assert.state(installed || System.getenv("REQUIRE_TEST_PROGRAMS") == null, message);
		Assumptions.assumeTrue(installed, message);
	}

}
