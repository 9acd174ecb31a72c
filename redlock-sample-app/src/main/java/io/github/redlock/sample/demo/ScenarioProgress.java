/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Immutable snapshot of the progress of the fencing scenario.
 *
 * @param running whether the scenario is running
 * @param steps the steps in execution order
 * @param refusal the reason why a later run did not start, or {@code null}
 */
record ScenarioProgress(boolean running, List<Step> steps, @Nullable String refusal) {

	static ScenarioProgress pending(List<String> titles) {
		return new ScenarioProgress(false,
				titles.stream().map((title) -> new Step(title, "", StepState.PENDING)).toList(), null);
	}

	ScenarioProgress start() {
		return new ScenarioProgress(true, this.steps, null);
	}

	ScenarioProgress withRefusal(String refusal) {
		return new ScenarioProgress(this.running, this.steps, refusal);
	}

	ScenarioProgress withStep(int index, String text, StepState state) {
		List<Step> changed = new ArrayList<>(this.steps);
		changed.set(index, new Step(this.steps.get(index).title(), text, state));
		return new ScenarioProgress(this.running, List.copyOf(changed), this.refusal);
	}

	/**
	 * Return a copy in which the first unfinished step has failed and the scenario has
	 * stopped.
	 */
	ScenarioProgress fail(String text) {
		int current = (int) this.steps.stream().takeWhile((step) -> step.state() == StepState.DONE).count();
		return withStep(Math.min(current, this.steps.size() - 1), text, StepState.FAILED).finish();
	}

	ScenarioProgress finish() {
		return new ScenarioProgress(false, this.steps, this.refusal);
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
