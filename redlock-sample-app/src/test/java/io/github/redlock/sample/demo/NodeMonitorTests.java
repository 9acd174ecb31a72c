/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.RedlockStatus.NodeStatus;
import io.github.redlock.event.NodeErrorEvent;
import io.github.redlock.sample.demo.InstanceView.NodeState;
import io.github.redlock.sample.demo.InstanceView.NodeView;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link NodeMonitor}.
 */
class NodeMonitorTests {

	private final NodeMonitor monitor = new NodeMonitor();

	private NodeView view(boolean available, Duration roundTrip) {
		return view(available, roundTrip, Optional.empty());
	}

	private NodeView view(boolean available, Duration roundTrip, Optional<FailureReason> reason) {
		NodeStatus node = new NodeStatus("a:1", available, Duration.ofSeconds(7), reason,
				Optional.of("connection refused"), Optional.of(roundTrip), Optional.of("Redis 7.0.15"), List.of());
		return this.monitor
			.nodes(new RedlockStatus("redlock", 1, List.of(node), List.of(), List.of(),
					new RedlockStatus.MembershipStatus(Optional.empty(), Optional.empty()), List.of()))
			.get(0);
	}

	@Test
	void reportsAvailableNodeAsUpWithoutPreviousError() {
		assertThat(view(true, Duration.ofMillis(2)))
			.isEqualTo(new NodeView("a:1", NodeState.UP, 7000, 2000L, "Redis 7.0.15", null, false));
	}

	@Test
	void reportsUnavailableNodeAsDown() {
		NodeView view = view(false, Duration.ofMillis(2));
		assertThat(view.state()).isEqualTo(NodeState.DOWN);
		assertThat(view.error()).isEqualTo("connection refused");
	}

	@Test
	void describesTimeoutWithoutLibraryHints() {
		assertThat(view(false, Duration.ofMillis(2), Optional.of(FailureReason.TIMEOUT)).error())
			.isEqualTo("no response in time");
	}

	@Test
	void reportsSlowNodeAsDegraded() {
		assertThat(view(true, Duration.ofMillis(100)).state()).isEqualTo(NodeState.UP);
		assertThat(view(true, Duration.ofMillis(101)).state()).isEqualTo(NodeState.DEGRADED);
	}

	@Test
	void reportsNodeThatGrantsNoLockAfterRestartAsDegraded() {
		for (FailureReason reason : List.of(FailureReason.RESTARTED, FailureReason.QUARANTINED)) {
			assertThat(view(true, Duration.ofMillis(2), Optional.of(reason)).state()).isEqualTo(NodeState.DEGRADED);
		}
	}

	@Test
	void reportsRecentlyFailedNodeAsDegraded() {
		this.monitor.on(new NodeErrorEvent("redlock", "b:1", new TimeoutException()));
		assertThat(view(true, Duration.ofMillis(2)).state()).isEqualTo(NodeState.UP);
		this.monitor.on(new NodeErrorEvent("redlock", "a:1", new TimeoutException()));
		assertThat(view(true, Duration.ofMillis(2)).state()).isEqualTo(NodeState.DEGRADED);
	}

}
