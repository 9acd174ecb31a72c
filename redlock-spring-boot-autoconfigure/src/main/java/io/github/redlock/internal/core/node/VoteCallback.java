/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

/** Receives the vote of one node on one request. */
@FunctionalInterface
public interface VoteCallback {

	void accept(Vote vote);

	/**
	 * Return whether the request has become useless. A node that has not yet sent such a
	 * request may fail it instead. This method must not block.
	 */
	default boolean isExpired() {
		return false;
	}

	/**
	 * Called after the vote on a release if the node's replicas have not acknowledged the
	 * release. A promoted replica may still have the keys. This method must not block.
	 */
	default void onUnreplicated() {
	}

	/**
	 * Called before the vote if the node may have run the request twice, because the
	 * first reply was lost. The vote is that of the last run. This method must not block.
	 */
	default void onRepeated() {
	}

}
