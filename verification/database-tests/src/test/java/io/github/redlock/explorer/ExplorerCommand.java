/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import io.github.redlock.support.DatabaseServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The entry point of {@code scripts/explore.sh}. Its name keeps it out of the regular
 * builds.
 */
class ExplorerCommand {

	private static final int SCHEDULES = 10;

	@Test
	@EnabledIfSystemProperty(named = "explorer.setup", matches = ".+")
	void run() {
		Setup setup = Setup.parse(System.getProperty("explorer.setup"));
		String line = System.getProperty("explorer.scenario");
		try (DatabaseServer server = setup.database().start(); Oracle oracle = new Oracle(setup, server)) {
			if (line != null) {
				replay(Scenario.parse(line), oracle);
			}
			else {
				long seed = Long.parseLong(System.getProperty("explorer.seed"));
				int count = Integer.parseInt(System.getProperty("explorer.count"));
				new Explorer(oracle, seed).explore(new Generator(setup).sample(seed, count), SCHEDULES);
			}
		}
	}

	private static void replay(Scenario scenario, Oracle oracle) {
		Verdict verdict = oracle.judge(scenario);
		System.out.println(verdict);
		for (Program program : scenario.programs().toList()) {
			if (!Guarantee.covers(program, oracle.setup)) {
				System.out.println("'" + program + "' is outside the guarantee: " + Analysis.of(program));
			}
			if (!scenario.isAlone() && !oracle.setup.database().canInterleave(program)) {
				System.out.println("The schedule of '" + program + "' may not be repeatable on this database");
			}
			if (!oracle.isCorrect(program)) {
				System.out.println("'" + program + "' fails even without locks");
			}
		}
		assertThat(verdict.faults()).as("faults").isEmpty();
	}

}
