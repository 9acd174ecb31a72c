/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Tests for {@link DefaultRedlockBuilder}, including the {@link RedlockStatus} that an
 * assembled client reports.
 */
class DefaultRedlockBuilderTests {

	private static final Duration TTL = Duration.ofSeconds(7);

	private final VirtualTime time = new VirtualTime();

	private final FakeLockNode node = new FakeLockNode("n1", this.time);

	private final AtomicInteger values = new AtomicInteger();

	private final DefaultRedlock redlock = TestClients.builder()
		.nodes(List.of(this.node))
		.name("orders")
		.owner("host")
		.ttl(TTL)
		.defaultOptions(LockOptions.builder().retryCount(0).build())
		.autoExtendAfter(0.5)

		.values(() -> "value" + this.values.incrementAndGet())
		.time(this.time)
		.random(() -> 0)
		.assemble();

	@Test
	void appliesConfiguredSettings() {
		assertThat(this.redlock.defaultOptions().ttl().orElseThrow()).isEqualTo(TTL);
		assertThat(this.redlock.defaultOptions().retryCount()).hasValue(0);
		LockHandle lock = this.redlock.acquire("a");
		assertThat(lock.value()).isEqualTo("value1");

	}

	@Test
	void statusReportsNodesLocksAndWaiters() {
		LockHandle lock = this.redlock.acquire("a");
		CompletableFuture<LockHandle> waiting = this.redlock.acquireAsync(List.of("a"),
				LockOptions.builder().ttl(TTL).waitTime(Duration.ofSeconds(5)).build());
		this.time.advance(Duration.ofMillis(1));
		RedlockStatus status = this.redlock.status();
		assertThat(status.name()).isEqualTo("orders");
		assertThat(status.held()).singleElement()
			.satisfies((held) -> assertThat(held.resources()).containsExactly("a"));
		assertThat(status.waiting()).hasSize(1);
		assertThat(this.redlock.active().countHeld()).isEqualTo(1);
		assertThat(this.redlock.active().countWaiting()).isEqualTo(1);
		RedlockStatus nodes = this.redlock.statusOfNodes();
		assertThat(nodes.nodes()).singleElement().satisfies((one) -> assertThat(one.available()).isTrue());
		assertThat(nodes.held()).isEmpty();
		CompletableFuture<?> released = this.redlock.active().whenReleased().toCompletableFuture();
		CompletableFuture<?> idle = this.redlock.active().whenIdle().toCompletableFuture();
		assertThat(released).isNotDone();
		waiting.cancel(false);
		lock.releaseAsync();
		this.time.advance(Duration.ofMillis(1));
		assertThat(released).isDone();
		assertThat(idle).isDone();
	}

	@Test
	void probeCompletesWhenAllNodesHaveResponded() {
		this.node.latency(Duration.ofMillis(5), Duration.ofMillis(5));
		CompletableFuture<RedlockStatus> probed = this.redlock.probe();
		this.time.advance(Duration.ofMillis(9));
		assertThat(probed).isNotDone();
		this.time.advance(Duration.ofMillis(2));
		assertThat(probed).isDone();
		assertThat(probed.join().nodes().get(0).roundTrip()).hasValue(Duration.ofMillis(10));
	}

	@Test
	void startupSummaryListsNodesAndTheirAvailability() {
		FakeCluster cluster = new FakeCluster(3);
		Redlock redlock = cluster.client((builder) -> builder.name("orders"));
		assertThat(DefaultRedlock.describe(redlock.status()))
			.hasToString("orders: 3 nodes, quorum 2, all available (node0, node1, node2)");
		cluster.node(0).refuse(true);
		redlock.acquire("a", TTL);
		assertThat(DefaultRedlock.describe(redlock.status()))
			.hasToString("orders: 3 nodes, quorum 2, 2 available (node0 unavailable, node1, node2)");
	}

	@Test
	void closingClientTwiceClosesNodesOnlyOnce() {
		List<String> closed = new ArrayList<>();
		DefaultRedlock redlock = TestClients.builder()
			.time(this.time)
			.nodes(List.of(new FakeLockNode("node", this.time) {
				@Override
				public void close() {
					closed.add(name());
				}
			}))
			.assemble();
		redlock.close();
		redlock.close();
		assertThat(closed).containsExactly("node");
	}

	@Test
	void builderRejectsInvalidSettings() {
		DefaultRedlockBuilder builder = TestClients.builder();
		assertThatIllegalArgumentException().isThrownBy(builder::assemble).withMessageContaining("nodes");
		builder.nodes(List.of(this.node)).ttl(Duration.ofMillis(1));
		assertThatIllegalArgumentException().isThrownBy(builder::assemble).withMessageContaining("ttl");
		assertThatIllegalArgumentException().isThrownBy(() -> builder.commandTimeout(Duration.ZERO))
			.withMessageContaining("commandTimeout");
		for (double fraction : new double[] { 0, -1, 0.91, Double.NaN }) {
			assertThatIllegalArgumentException().isThrownBy(() -> builder.autoExtendAfter(fraction))
				.withMessageContaining("autoExtendAfter");
		}
	}

}
