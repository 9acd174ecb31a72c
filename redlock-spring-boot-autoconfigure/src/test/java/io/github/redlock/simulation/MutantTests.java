/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

/** Verifies the simulations by checking that they detect each of the {@link Mutants}. */
@Tag("long")
class MutantTests {

	private static final String SIMULATION = "SimulationFailure";

	private static final String CHANGE = "ChangeFailure";

	/** The number of seeds to try for each mutant. */
	private static final int SEEDS = Integer.getInteger("simulation.mutant-seeds", 3000);

	private static final Logger logger = LoggerFactory.getLogger(MutantTests.class);

	@TestFactory
	Stream<DynamicTest> detectsEveryCoreMutant() {
		return find(Mutants.ALL, SIMULATION, 0);
	}

	@TestFactory
	Stream<DynamicTest> detectsEveryNodeListMutant() {
		return find(Mutants.CHANGES, CHANGE, 0);
	}

	@TestFactory
	Stream<DynamicTest> detectsEverySharedLockMutant() {
		return find(Mutants.SHARING, SIMULATION, Scenario.FIRST_SHARED);
	}

	@TestFactory
	Stream<DynamicTest> detectsEveryContentionMutant() {
		return find(Mutants.CONTENTION, "ContentionSimulation", 0);
	}

	@TestFactory
	Stream<DynamicTest> detectsEveryDowngradeMutant() {
		return find(Mutants.DOWNGRADES, "DowngradeSimulation", 0);
	}

	@TestFactory
	Stream<DynamicTest> detectsEveryRestartMutant() {
		return find(Mutants.RESTARTS, "RestartSimulation", 0);
	}

	@TestFactory
	Stream<DynamicTest> detectsEveryPauseMutant() {
		return find(Mutants.PAUSES, "PauseSimulation", 0);
	}

	@TestFactory
	Stream<DynamicTest> detectsEveryFailoverMutant() {
		return find(Mutants.FAILOVERS, "FailoverSimulation", 0);
	}

	@TestFactory
	Stream<DynamicTest> detectsEveryFastPathMutant() {
		return find(Mutants.FAST_PATHS, "FastPathSimulation", 0);
	}

	@TestFactory
	Stream<DynamicTest> detectsEverySplitVoteMutant() {
		return find(Mutants.SPLIT_VOTES, "SplitVoteSimulation", 0);
	}

	private static Stream<DynamicTest> find(List<Mutant> mutants, String simulation, long firstSeed) {
		// Use a fixed thread pool, because CompletableFuture starts a new thread for
		// each task by default on machines with few processors.
		ExecutorService executor = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
		List<CompletableFuture<String>> found = mutants.stream()
			.map((mutant) -> CompletableFuture.supplyAsync(() -> firstFailure(mutant, simulation, firstSeed), executor))
			.toList();
		executor.shutdown();
		return IntStream.range(0, found.size())
			.mapToObj((i) -> dynamicTest(mutants.get(i).toString(), () -> checkFound(found.get(i).join())));
	}

	private static void checkFound(String failure) {
		assertThat(failure).as("detected violation").isNotNull();
		logger.info("found with {}", failure);
	}

	private static String firstFailure(Mutant mutant, String simulation, long firstSeed) {
		LongFunction<String> run = load(mutant, simulation);
		return LongStream.iterate(firstSeed, (seed) -> seed + 1)
			.filter(mutant::mayBeRevealedBy)
			.limit(SEEDS)
			.mapToObj((seed) -> found(mutant, seed, run.apply(seed)))
			.filter(Objects::nonNull)
			.findFirst()
			.orElse(null);
	}

	private static String found(Mutant mutant, long seed, String failure) {
		return (failure != null) ? "seed " + seed + ", '" + mutant + "': " + failure : null;
	}

	@Test
	void failureReportContainsSeedAndMinimalActions() {
		Mutant mutant = Mutants.ALL.stream()
			.filter((one) -> one.toString().equals("a held key is overwritten"))
			.findFirst()
			.orElseThrow();
		long seed = 0;
		while (load(mutant, "SimulationFailure").apply(seed) == null) {
			seed++;
		}
		String report = load(mutant, "FailureReport").apply(seed);
		String invariant = report.split(":")[0];
		assertThat(report).contains("seed " + seed + ": ", "FAILURE: " + invariant, "-Dsimulation.seed=" + seed);
		Scenario scenario = Scenario.of(seed);
		int left = Integer.parseInt(report.replaceAll("(?s).*with (\\d+) of its .*", "$1"));
		assertThat(left).as("actions left in %s", report).isPositive().isLessThan(scenario.actions() / 2);
	}

	@SuppressWarnings("unchecked")
	private static LongFunction<String> load(Mutant mutant, String type) {
		try {
			return (LongFunction<String>) new MutantClassLoader(mutant.applyTo(Map.of()))
				.loadClass(MutantTests.class.getPackageName() + "." + type)
				.getConstructor()
				.newInstance();
		}
		catch (ReflectiveOperationException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
