/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** The faults and the accepted costs that the {@link Oracle} has found in a run. */
record Verdict(Run run, Set<Fault> faults, Set<Cost> costs) {

	Verdict(Run run) {
		this(run, EnumSet.noneOf(Fault.class), EnumSet.noneOf(Cost.class));
	}

	void addIf(boolean condition, Fault fault) {
		if (condition) {
			this.faults.add(fault);
		}
	}

	/** Add the cost that explains an error or a wait, or the fault if there is none. */
	void add(Optional<Cost> cost, Fault otherwise) {
		cost.ifPresent(this.costs::add);
		addIf(cost.isEmpty(), otherwise);
	}

	/** Return one line with the faults and the scenario, and the command to replay it. */
	String summary() {
		return "%1$s %2$s%nReplay: scripts/explore.sh %3$s '%2$s'".formatted(this.faults, this.run.scenario,
				this.run.setup());
	}

	@Override
	public String toString() {
		return this.run.describe() + "\nCosts: " + this.costs + "\nFaults: " + this.faults;
	}

}
