/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

/**
 * Runs the production code and scripts with simulated processes, networks, servers and
 * time. {@link Oracle} defines the invariants, {@link Fault} lists the injected faults,
 * and {@link MutantTests} verifies that bugs are detected.
 * <p>
 * Use {@code -Dsimulation.seed=957} to replay one run. Use
 * {@code -Dsimulation.steps=10000000} for a long run, optionally with
 * {@code -Dsimulation.first-seed=1000}.
 */
class SimulationTests {

	private static final int FEW_SEEDS = 3;

	private static final int SEEDS = 300;

	@Test
	@DisabledIfSystemProperty(named = "simulation.seed", matches = ".+")
	@DisabledIfSystemProperty(named = "simulation.steps", matches = ".+")
	void invariantsHoldForFewSeeds() {
		Statistics statistics = new Statistics();
		LongStream.range(0, FEW_SEEDS).parallel().forEach((seed) -> run(seed, statistics));
		assertThat(statistics.grants()).as("granted locks").isGreaterThan(5L * FEW_SEEDS);
		assertThat(statistics.mergedBatches()).as("merged batches").isGreaterThan(5L * FEW_SEEDS);
		assertThat(statistics.overlappingBatches()).as("overlapping batches").isGreaterThan(5L * FEW_SEEDS);
	}

	@Test
	@DisabledIfSystemProperty(named = "simulation.seed", matches = ".+")
	@DisabledIfSystemProperty(named = "simulation.steps", matches = ".+")
	void invariantsHoldWithSharedLocksForFewSeeds() {
		Statistics statistics = new Statistics();
		LongStream.range(0, FEW_SEEDS).parallel().forEach((seed) -> run(Scenario.FIRST_SHARED + seed, statistics));
		assertThat(statistics.grants()).as("granted locks").isGreaterThan(5L * FEW_SEEDS);
	}

	@Test
	@Tag("long")
	@DisabledIfSystemProperty(named = "simulation.seed", matches = ".+")
	@DisabledIfSystemProperty(named = "simulation.steps", matches = ".+")
	void invariantsHoldForManySeeds() {
		Statistics statistics = new Statistics();
		LongStream.range(0, SEEDS).parallel().forEach((seed) -> run(seed, statistics));
		assertThat(statistics.grants()).as("granted locks").isGreaterThan(5L * SEEDS);
		assertThat(statistics.handoffs()).as("handoffs").isGreaterThan(SEEDS / 2);
		assertThat(statistics.notifications()).as("release notifications").isGreaterThan(SEEDS);
		for (Fault fault : Fault.values()) {
			if (fault.isEvent() || fault == Fault.PAUSE_ANYWHERE) {
				assertThat(statistics.happened(fault)).as("occurrences of %s", fault).isGreaterThan(SEEDS / 20);
			}
		}
	}

	@Test
	@Tag("long")
	@DisabledIfSystemProperty(named = "simulation.seed", matches = ".+")
	@DisabledIfSystemProperty(named = "simulation.steps", matches = ".+")
	void invariantsHoldWithSharedLocksForManySeeds() {
		LongStream.range(FEW_SEEDS, SEEDS / 5)
			.parallel()
			.forEach((seed) -> run(Scenario.FIRST_SHARED + seed, new Statistics()));
	}

	@Test
	@Tag("long")
	@DisabledIfSystemProperty(named = "simulation.seed", matches = ".+")
	@DisabledIfSystemProperty(named = "simulation.steps", matches = ".+")
	void invariantsHoldWithDefaultTimeoutsForManySeeds() {
		LongStream.range(0, SEEDS / 5)
			.map((i) -> Scenario.FIRST_WITH_DEFAULT_TIMEOUTS + i + ((i % 3 == 0) ? Scenario.FIRST_SHARED : 0))
			.parallel()
			.forEach((seed) -> run(seed, new Statistics()));
	}

	@Test
	void sameSeedProducesSameTrace() {
		LongStream.iterate(0, (seed) -> seed + 1)
			.filter(Scenario.Kind.MIXED)
			.limit(3)
			.forEach((seed) -> assertThat(traceOf(seed)).as("seed %d", seed).isNotEmpty().isEqualTo(traceOf(seed)));
	}

	private static List<String> traceOf(long seed) {
		return Simulation.run(seed, Set.of()).trace();
	}

	@Test
	@EnabledIfSystemProperty(named = "simulation.seed", matches = ".+")
	void replaysConfiguredSeed() {
		Simulation.Result result = Simulation.run(Long.getLong("simulation.seed"), Set.of());
		System.out.println(result.scenario());
		result.trace().forEach(System.out::println);
		assertThat(result.failure()).isNull();
	}

	@Test
	@EnabledIfSystemProperty(named = "simulation.steps", matches = ".+")
	void runsConfiguredNumberOfSteps() {
		long steps = Long.getLong("simulation.steps");
		long first = Long.getLong("simulation.first-seed", 0);
		AtomicLong next = new AtomicLong(first);
		Statistics statistics = new Statistics();
		LongStream.range(0, Runtime.getRuntime().availableProcessors()).parallel().forEach((worker) -> {
			while (statistics.steps() < steps) {
				run(next.getAndIncrement(), statistics);
			}
		});
		System.out.println("seeds " + first + " to " + (next.get() - 1) + ": " + statistics);
	}

	private static void run(long seed, Statistics statistics) {
		Simulation.Result result = Simulation.run(seed);
		if (result.failure() != null) {
			fail("simulation failed: " + FailureReport.of(result));
		}
		statistics.add(result.statistics());
	}

}
