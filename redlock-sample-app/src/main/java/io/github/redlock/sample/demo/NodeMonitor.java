/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.RedlockStatus.NodeStatus;
import io.github.redlock.event.NodeErrorEvent;
import io.github.redlock.sample.demo.InstanceView.NodeState;
import io.github.redlock.sample.demo.InstanceView.NodeView;
import org.jspecify.annotations.Nullable;

import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Converts the node status that the Redlock client reports into views for the demo page.
 * An available node is reported as degraded if it is slow, has failed recently, or grants
 * no lock after a restart.
 * <p>
 * This class is thread-safe.
 */
@Component
@ConditionalOnDemo
class NodeMonitor {

	private static final Duration SLOW_ROUND_TRIP = Duration.ofMillis(100);

	private static final Duration FAILURE_WINDOW = Duration.ofSeconds(3);

	private static final long NANOS_PER_MICRO = 1000;

	/**
	 * The {@link System#nanoTime()} of the last failure, keyed by node name.
	 */
	private final Map<String, Long> failedAt = new ConcurrentHashMap<>();

	@EventListener
	void on(NodeErrorEvent event) {
		this.failedAt.put(event.node(), System.nanoTime());
	}

	List<NodeView> nodes(RedlockStatus status) {
		return status.nodes().stream().map(this::view).toList();
	}

	private NodeView view(NodeStatus node) {
		NodeState state = state(node);
		return new NodeView(node.name(), state, node.timeInState().toMillis(),
				node.roundTrip().map((time) -> time.toNanos() / NANOS_PER_MICRO).orElse(null),
				node.server().orElse(null), (state != NodeState.UP) ? describeProblem(node) : null,
				LockingPause.ofNode(node).isPresent());
	}

	/**
	 * Describe the problem of a node. The library's descriptions of a timeout and of a
	 * pause include hints for operators, which do not apply to a simulated failure.
	 */
	private static @Nullable String describeProblem(NodeStatus node) {
		if (node.reason().orElse(null) == FailureReason.TIMEOUT) {
			return "no response in time";
		}
		return LockingPause.ofNode(node)
			.map((pause) -> "may have lost locks in a restart, so it grants no new lock " + pause.remaining())
			.or(node::error)
			.orElse(null);
	}

	private NodeState state(NodeStatus node) {
		if (!node.available()) {
			return NodeState.DOWN;
		}
		Long failed = this.failedAt.get(node.name());
		boolean failedRecently = failed != null && System.nanoTime() - failed < FAILURE_WINDOW.toNanos();
		boolean slow = node.roundTrip().filter((time) -> time.compareTo(SLOW_ROUND_TRIP) > 0).isPresent();
		boolean restarted = LockingPause.ofNode(node).isPresent();
		return (failedRecently || slow || restarted) ? NodeState.DEGRADED : NodeState.UP;
	}

}
