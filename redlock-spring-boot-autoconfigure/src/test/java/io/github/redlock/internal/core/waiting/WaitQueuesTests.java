/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the subscriptions of {@link WaitQueues}. */
class WaitQueuesTests {

	private final VirtualTime time = new VirtualTime();

	private int freeThreads = 1;

	private final List<Node> nodes = List.of(new Node("a"), new Node("b"), new Node("c"));

	@Test
	void waiterOutlastsThreadLimitAndThenHasOneSubscriptionForEachNode() {
		this.nodes.forEach((node) -> node.hold("job", "other", Duration.ofMinutes(1)));
		CompletableFuture<LockHandle> waiter = TestClients.builder()
			.nodes(this.nodes)
			.time(this.time)
			.assemble()
			.acquireAsync("job", LockOptions.builder().waitTime(Duration.ofMinutes(1)).build());
		this.time.advance(Duration.ofSeconds(1));
		this.freeThreads = 10;
		this.time.advance(Duration.ofSeconds(10));
		assertThat(waiter).isNotDone();
		assertThat(this.nodes).allMatch((node) -> node.countSubscribers() == 1);
		assertThat(this.freeThreads).isEqualTo(8);
	}

	private final class Node extends FakeLockNode {

		private Node(String name) {
			super(name, WaitQueuesTests.this.time);
		}

		@Override
		public Cancellable subscribe(String client, Listener listener) {
			if (WaitQueuesTests.this.freeThreads-- <= 0) {
				throw new OutOfMemoryError("unable to create native thread");
			}
			return super.subscribe(client, listener);
		}

	}

}
