/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

/**
 * The action to take at startup if a running instance has an incompatible node list.
 *
 * @since 1.0.0
 * @see Redlock.Builder#onConflictingNodes(NodeConflictPolicy)
 */
public enum NodeConflictPolicy {

	/**
	 * Fail the startup, unless a running instance already has the same list as this one.
	 */
	FAIL,

	/**
	 * Log the conflict, publish it as an event, and continue. Two instances may then hold
	 * the same lock.
	 */
	WARN

}
