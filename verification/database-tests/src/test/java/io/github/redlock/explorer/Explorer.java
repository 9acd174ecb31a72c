/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.github.redlock.explorer.Scenario.Loss;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs programs alone and against rivals, and fails at the first fault. The module's
 * README introduces the explorer.
 */
final class Explorer {

	private static final List<Program> RIVALS = Program.parseAll(
			// The recommended form, without and with a wait time
			"lockedTx{book}", "waitingTx{book}",
			// A holder that stalls before its transaction
			"run{pause tx{book}}",
			// A holder that stalls before its commit
			"run{tx{book pause}}",
			// A caller with an old snapshot
			"tx{read pause run{book}}",
			// An inner commit, followed by an outer rollback
			"run{tx!{new{book} pause}}");

	/**
	 * Most faults need a holder that is unaware of its loss, so that case counts twice.
	 */
	private static final List<Loss> LOSSES = List.of(Loss.NONE, Loss.SILENT, Loss.SILENT, Loss.KNOWN);

	private final Oracle oracle;

	private final long seed;

	/**
	 * Create an explorer.
	 * @param seed selects the rivals and schedules of each program
	 */
	Explorer(Oracle oracle, long seed) {
		this.oracle = oracle;
		this.seed = seed;
	}

	/**
	 * Run each program that is {@linkplain Oracle#isCorrect correct} without locks.
	 * @param schedules the number of runs against a rival for each program
	 * @throws AssertionError with a shrunk scenario, if a run has a fault
	 */
	void explore(List<Program> programs, int schedules) {
		int before = this.oracle.runs();
		int correct = 0;
		for (Program program : programs) {
			this.oracle.verifyNoErrorWithoutLocks(program);
			if (this.oracle.isCorrect(program)) {
				correct++;
				explore(program, schedules);
			}
		}
		System.out.printf("%s: no fault in %d runs of %d programs (%d more fail even without locks)%n",
				this.oracle.setup, this.oracle.runs() - before, correct, programs.size() - correct);
		// A broken explorer could skip most programs and pass. Normally, it skips up to
		// 6%.
		assertThat(programs.size() - correct).as("programs that fail without locks")
			.isLessThanOrEqualTo(Math.max(programs.size() / 8, 5));
	}

	private void explore(Program program, int schedules) {
		int moves = check(Scenario.alone(program)).scheduler.movesOfProgram();
		if (!this.oracle.setup.database().canInterleave(program)) {
			return;
		}
		// Each program has its own sequence, so that a new word does not change the
		// schedules of the existing programs.
		RandomGenerator random = new SplittableRandom(this.seed + program.toString().hashCode());
		Stream.generate(() -> randomScenario(program, moves, random)).limit(schedules).distinct().forEach(this::check);
	}

	private Scenario randomScenario(Program program, int moves, RandomGenerator random) {
		Setup setup = this.oracle.setup.asSeenBy(program);
		Program rival = Generator.pick(RIVALS.stream().filter((each) -> Guarantee.covers(each, setup)).toList(),
				random);
		Loss loss = Generator.pick(LOSSES, random);
		return Generator.pick(Scenario.allSchedules(program, moves, rival, loss), random);
	}

	private Run check(Scenario scenario) {
		Verdict verdict = this.oracle.judge(scenario);
		if (!verdict.faults().isEmpty()) {
			throw new AssertionError(Shrinker.shrink(verdict, this.oracle).summary());
		}
		return verdict.run();
	}

}
