/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockNodeContract;
import io.github.redlock.internal.core.node.Vote;

/** Verifies that {@link FakeLockNode} satisfies the {@link LockNodeContract}. */
class FakeLockNodeTests extends LockNodeContract {

	private final VirtualTime time = new VirtualTime();

	private final FakeLockNode node = new FakeLockNode("fake", this.time);

	@Override
	protected LockNode node() {
		return this.node;
	}

	@Override
	protected Vote await(CompletionStage<Vote> vote) {
		try {
			return this.time.await(vote);
		}
		catch (InterruptedException | ExecutionException ex) {
			throw new IllegalStateException(ex);
		}
	}

	@Override
	protected void hold(String resource, String value, Duration ttl) {
		this.node.hold(resource, value, ttl);
	}

	@Override
	protected void delete(String resource) {
		this.node.delete(resource);
	}

	@Override
	protected String valueOf(String resource) {
		return this.node.valueOf(resource);
	}

	@Override
	protected Duration ttlOf(String resource) {
		return this.node.ttlOf(resource);
	}

	@Override
	protected long fencingCounterOf(String resource) {
		return this.node.fencingCounterOf(resource);
	}

	@Override
	protected void deleteFencingCounter(String resource) {
		this.node.deleteFencingCounter(resource);
	}

}
