/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

/**
 * Explains why a scenario did not start. The page shows the reason until the next run,
 * even if the cause has ended, so only the response to the request contains the advice.
 *
 * @param reason the cause, in the past tense
 * @param advice the action that the user can take at the time of the request
 */
record Refusal(String reason, String advice) {

	static final Refusal NO_QUORUM = new Refusal("too few nodes were available for a quorum.",
			"Start or resume a node.");

	String withAdvice() {
		return this.reason + " " + this.advice;
	}

}
