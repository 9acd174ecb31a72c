/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.Optional;

/** Simplifies a failing program for as long as some schedule still shows its fault. */
final class Shrinker {

	private final Oracle oracle;

	private final Fault fault;

	private Shrinker(Oracle oracle, Fault fault) {
		this.oracle = oracle;
		this.fault = fault;
	}

	static Verdict shrink(Verdict failure, Oracle oracle) {
		return new Shrinker(oracle, failure.faults().iterator().next()).shrink(failure);
	}

	private Verdict shrink(Verdict failure) {
		Scenario failed = failure.run().scenario;
		return failed.program()
			.shrunk()
			.stream()
			.distinct()
			.filter((program) -> Guarantee.covers(program, this.oracle.setup) && this.oracle.isCorrect(program))
			.flatMap((program) -> reproduce(program, failed).stream())
			.findFirst()
			.map(this::shrink)
			.orElse(failure);
	}

	/** A smaller program makes other moves, so try all of its schedules. */
	private Optional<Verdict> reproduce(Program program, Scenario failed) {
		Verdict alone = this.oracle.judge(Scenario.alone(program));
		if (failed.isAlone() || showsFault(alone)) {
			return Optional.of(alone).filter(this::showsFault);
		}
		return Scenario.allSchedules(program, alone.run().scheduler.movesOfProgram(), failed.rival(), failed.loss())
			.stream()
			.map(this.oracle::judge)
			.filter(this::showsFault)
			.findFirst();
	}

	private boolean showsFault(Verdict verdict) {
		return verdict.faults().contains(this.fault);
	}

}
