/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

/**
 * The state of a {@code Lock} that may have expired without being unlocked. Applications
 * often let a lease expire on purpose, and it must not affect the next task of a pooled
 * thread. However, that task is indistinguishable from a late holder, which the fencing
 * table must stop.
 */
public enum Expiry {

	/** The lock has not expired, or its scope does not belong to a {@code Lock}. */
	NONE,

	/** The lease has ended, and no longer guards new transactions. */
	LEASE_ENDED,

	/** The lease has ended, and fails read-write transactions until it is unlocked. */
	FENCED_LEASE_ENDED,

	/**
	 * The maximum hold time has elapsed, and transactions fail until the thread unlocks
	 * the lock or locks its resource again.
	 */
	MAX_HOLD_EXCEEDED,

	/**
	 * The maximum hold time has elapsed, and transactions fail until the lock is
	 * unlocked.
	 */
	FENCED_MAX_HOLD_EXCEEDED;

	/** Return whether the lock is a lease that has ended. */
	public boolean isEndedLease() {
		return this == LEASE_ENDED || this == FENCED_LEASE_ENDED;
	}

	/**
	 * Return whether the lock has expired and stays on its thread until it is unlocked.
	 */
	boolean mustBeUnlocked() {
		return this == FENCED_LEASE_ENDED || this == FENCED_MAX_HOLD_EXCEEDED;
	}

}
