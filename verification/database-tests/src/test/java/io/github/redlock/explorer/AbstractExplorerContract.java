/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

import io.github.redlock.support.DatabaseServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

/**
 * Runs the named scenarios and the generated programs in several setups of one database.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AbstractExplorerContract {

	/**
	 * Skips the large families on the database servers. They try the same cases in every
	 * build.
	 */
	private static final boolean SMALL_PROGRAMS_ONLY = Boolean.getBoolean("skip-repetitions");

	private final List<Budget> budgets;

	private final Database database;

	private DatabaseServer server;

	AbstractExplorerContract(Budget... budgets) {
		this.budgets = List.of(budgets);
		this.database = budgets[0].setup().database();
	}

	@BeforeAll
	void startDatabase() {
		this.server = this.database.start();
	}

	@AfterAll
	void stopDatabase() {
		if (this.server != null) {
			this.server.close();
		}
	}

	@TestFactory
	Stream<DynamicNode> keepsGuaranteeInNamedScenarios() {
		return inEachSetup((oracle, budget) -> named(oracle));
	}

	@TestFactory
	@Tag("long")
	Stream<DynamicNode> keepsGuaranteeInGeneratedPrograms() {
		return inEachSetup(AbstractExplorerContract::generated);
	}

	private Stream<DynamicNode> inEachSetup(BiFunction<Oracle, Budget, Stream<DynamicTest>> tests) {
		return this.budgets.stream().map((budget) -> {
			Oracle oracle = new Oracle(budget.setup(), this.server);
			return dynamicContainer(budget.setup().toString(), tests.apply(oracle, budget).onClose(oracle::close));
		});
	}

	private static Stream<DynamicTest> named(Oracle oracle) {
		return NamedScenario.all()
			.stream()
			.filter((scenario) -> scenario.appliesTo(oracle.setup))
			.map((scenario) -> dynamicTest(scenario.name(), () -> scenario.verify(oracle)));
	}

	private static Stream<DynamicTest> generated(Oracle oracle, Budget budget) {
		// Each setup has its own fixed seed, so that together they try more cases.
		long seed = oracle.setup.toString().hashCode();
		Generator generator = new Generator(oracle.setup);
		Explorer explorer = new Explorer(oracle, seed);
		return budget.families()
			.stream()
			.filter((family) -> family == Family.SMALLEST || !SMALL_PROGRAMS_ONLY
					|| oracle.setup.database() == Database.H2)
			.map((family) -> dynamicTest(family.name(),
					() -> explorer.explore(family.programs(generator, seed), family.schedules)));
	}

	/**
	 * This control also shows that a fault is shrunk, and that its line can be replayed.
	 */
	@Test
	void losesUpdateWithoutFencingTable() {
		try (Oracle oracle = new Oracle(new Setup(this.database, Set.of(Setup.Option.NO_TABLE)), this.server)) {
			Throwable failure = catchThrowable(
					() -> new Explorer(oracle, 1).explore(Program.parseAll("lockedTx{read book write}"), 100));
			assertThat(failure).hasMessageStartingWith("[LOST_UPDATE] lockedTx{book} ; ");
			String quoted = failure.getMessage().split("'")[1];
			assertThat(oracle.judge(Scenario.parse(quoted)).faults()).containsExactly(Fault.LOST_UPDATE);
		}
	}

	/** A setup with the programs that the build runs in it. */
	record Budget(Setup setup, List<Family> families) {

		static Budget of(String setup, Family... families) {
			return new Budget(Setup.parse(setup), List.of(families));
		}

		static Budget full(String setup) {
			return of(setup, Family.values());
		}

		/** Omit the largest family. */
		static Budget regular(String setup) {
			return of(setup, Family.SMALLEST, Family.TWO_RELATED_STEPS, Family.RANDOM);
		}

	}

}
