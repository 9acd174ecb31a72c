/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client.memory;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

import io.github.redlock.internal.core.node.Inspectable;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.LockNodeContract;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Assumptions;

/** Runs the {@link LockNodeContract} against {@link InMemoryLockNode}. */
class InMemoryLockNodeTests extends LockNodeContract {

	private final VirtualTime time = new VirtualTime();

	private final InMemoryLockNode node = new InMemoryLockNode("memory", this.time::nanoTime);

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
		return Duration.ofMillis(this.node.inspect(resource)
			.join()
			.holders()
			.stream()
			.mapToLong(Inspectable.Holder::ttlMillis)
			.max()
			.orElse(0));
	}

	@Override
	protected long fencingCounterOf(String resource) {
		return this.node.fencingCounterOf(resource);
	}

	@Override
	protected void deleteFencingCounter(String resource) {
		Assumptions.abort("An in-memory node cannot lose a fencing counter");
	}

}
