/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.ArrayList;
import java.util.List;

/**
 * Immutable snapshot of the progress of the fencing scenario.
 *
 * @param started the start time in milliseconds since the epoch, or 0 if the scenario has
 * not been started
 * @param running whether the scenario is running
 * @param steps the steps in execution order
 */
record ScenarioProgress(long started, boolean running, List<Step> steps) {

	static ScenarioProgress pending(List<String> titles) {
		return new ScenarioProgress(0, false,
				titles.stream().map((title) -> new Step(title, "", StepState.PENDING)).toList());
	}

	ScenarioProgress start(long now) {
		return new ScenarioProgress(now, true, this.steps);
	}

	ScenarioProgress withStep(int index, String text, StepState state) {
		List<Step> changed = new ArrayList<>(this.steps);
		changed.set(index, new Step(this.steps.get(index).title(), text, state));
		return new ScenarioProgress(this.started, this.running, List.copyOf(changed));
	}

	/**
	 * Return a copy in which the current step has failed and the scenario has stopped.
	 */
	ScenarioProgress fail(String text) {
		ScenarioProgress progress = this;
		for (int i = 0; i < this.steps.size(); i++) {
			if (this.steps.get(i).state() == StepState.RUNNING) {
				progress = progress.withStep(i, text, StepState.FAILED);
			}
		}
		return progress.finish();
	}

	ScenarioProgress finish() {
		return new ScenarioProgress(this.started, false, this.steps);
	}

	/**
	 * A step of the scenario.
	 *
	 * @param title the title of the step
	 * @param text the result, or an empty string if there is no result yet
	 * @param state the state of the step
	 */
	record Step(String title, String text, StepState state) {
	}

	/**
	 * The state of a step.
	 */
	enum StepState {

		/**
		 * The step has not started yet.
		 */
		PENDING,

		/**
		 * The step is in progress.
		 */
		RUNNING,

		/**
		 * The step has completed.
		 */
		DONE,

		/**
		 * The database rejected the stale write, as expected.
		 */
		REJECTED,

		/**
		 * The step failed, for example because no quorum was available.
		 */
		FAILED

	}

}
