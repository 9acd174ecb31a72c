/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.redis.replica.ReplicaRequirement;
import io.github.redlock.internal.redis.script.ScriptCall;

/** Sends script calls to one node. Implementations are thread-safe. */
interface Dispatcher {

	/** Queue a call without blocking. Calls for the same keys are sent in order. */
	void send(ScriptCall call);

	/** See {@link LockNode#linger()}. */
	void linger();

	/** See {@link LockNode#isDelayed()}. */
	boolean isDelayed();

	/** See {@link LockNode#afterFullHeap()}. */
	default void afterFullHeap() {
	}

	/** Return whether the node is a Redis Cluster. */
	default boolean isCluster() {
		return false;
	}

	/** Describe the problems that the node's availability does not show. */
	List<String> warnings();

	/** See {@link ReplicaRequirement#unawaited()}. */
	Optional<String> unawaitedReplicas();

	/**
	 * Return a future that completes when each server has answered or failed a probe for
	 * the first time.
	 */
	CompletableFuture<?> firstProbe();

	/**
	 * Close the connections as soon as no calls are pending. The next call opens a new
	 * connection.
	 */
	void disconnectWhenIdle();

	/** Reject new calls, and wait up to the timeout for the pending calls to complete. */
	void close(Duration timeout);

}
