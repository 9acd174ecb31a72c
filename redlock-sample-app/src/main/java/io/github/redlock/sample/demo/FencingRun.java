/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * Stores the progress of one run of the {@link FencingScenario}. A later run can replace
 * it while its instance is suspended, even on that same instance. Only the thread of the
 * run uses this class.
 */
final class FencingRun {

	private final DemoRepository repository;

	private final UUID id;

	private ScenarioProgress progress;

	/**
	 * Replace the stored run with a new one.
	 */
	FencingRun(DemoRepository repository, String instance, ScenarioProgress progress) {
		this.repository = repository;
		this.id = repository.saveFencingProgress(instance, progress);
		this.progress = progress;
	}

	/**
	 * Store further progress.
	 * @throws IllegalStateException to end this run if a later one has replaced it
	 */
	void update(UnaryOperator<ScenarioProgress> operation) {
		this.progress = operation.apply(this.progress);
		if (!this.repository.updateFencingProgress(this.id, this.progress)) {
			throw new IllegalStateException("A later run has replaced this one");
		}
	}

	/**
	 * Store a failure, unless a later run has replaced this one.
	 */
	void fail(String reason) {
		this.repository.updateFencingProgress(this.id, this.progress.fail(reason));
	}

}
