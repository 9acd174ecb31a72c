/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import io.github.redlock.RedlockStatus;

/**
 * Explains why a scenario did not start. The page shows the reason until the next run,
 * even if the cause has ended, so only the response to the request contains the advice.
 *
 * @param reason the cause, in the past tense
 * @param advice the action that the user can take at the time of the request
 */
record Refusal(String reason, String advice) {

	private static final Refusal TOO_FEW_NODES = new Refusal("too few nodes were available for a quorum.",
			"Start or resume a node.");

	/**
	 * Explain why no quorum of nodes grants a lock.
	 */
	static Refusal noQuorum(RedlockStatus status) {
		return LockingPause.ofQuorum(status)
			.map((pause) -> new Refusal(
					"locking was paused " + pause.remaining() + ", because a restart may have lost locks.",
					"Try again after the pause."))
			.orElse(TOO_FEW_NODES);
	}

	String withAdvice() {
		return this.reason + " " + this.advice;
	}

}
