/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * A simulated ticket sale. Each sale has its own show with a random name, so a late buyer
 * can never change the figures of another sale, even after a restart of the database.
 *
 * @param showName the name of the show, which identifies the sale
 * @param locked whether buyers use the lock
 * @param opensAt the arrival time of the first buyer
 * @param refusal the reason why the sale did not start, or {@code null}
 * @param running whether the result is still open
 */
record Sale(String showName, boolean locked, Instant opensAt, @Nullable String refusal, boolean running) {

	static final String SHOW_PREFIX = "gala-";

	/**
	 * A buyer of a sale.
	 *
	 * @param instanceName the name of the instance that serves the buyer
	 * @param outcome the outcome, or {@code null} if the buyer has not finished
	 * @param finishedAt the time at which the buyer reported its outcome, or {@code null}
	 */
	record Buyer(String instanceName, @Nullable Outcome outcome, @Nullable Instant finishedAt) {
	}

	/**
	 * The outcome of a purchase.
	 */
	enum Outcome {

		/** The buyer received a ticket. */
		SOLD,

		/** The buyer found the show sold out. */
		SOLD_OUT,

		/** The write was rejected because the buyer had lost the lock. */
		REJECTED,

		/** Other buyers held the lock until the wait time had elapsed. */
		WAIT_TIMED_OUT,

		/** Too few nodes were available to acquire the lock. */
		NO_QUORUM,

		/** Too few nodes granted locks, because of a {@link LockingPause}. */
		LOCKING_PAUSED,

		/** The purchase failed with another error. */
		FAILED,

		/** The buyer's instance stopped or timed out before the buyer had finished. */
		ABANDONED

	}

}
