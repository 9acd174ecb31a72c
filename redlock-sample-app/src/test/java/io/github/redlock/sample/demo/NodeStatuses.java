/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.RedlockStatus.MembershipStatus;
import io.github.redlock.RedlockStatus.NodeStatus;
import org.jspecify.annotations.Nullable;

/**
 * Creates the status that a Redlock client reports for its nodes.
 */
final class NodeStatuses {

	private NodeStatuses() {
	}

	static RedlockStatus status(NodeStatus... nodes) {
		return new RedlockStatus("redlock", nodes.length / 2 + 1, List.of(nodes), List.of(), List.of(),
				new MembershipStatus(Optional.empty(), Optional.empty()), List.of());
	}

	static NodeStatus up() {
		return node(true, null, null);
	}

	static NodeStatus down() {
		return node(false, FailureReason.UNREACHABLE, "connection refused");
	}

	static NodeStatus restarted(int secondsLeft) {
		return node(true, FailureReason.RESTARTED, "the server has restarted, so it grants no new lock for another "
				+ secondsLeft + "s (set appendonly yes)");
	}

	static NodeStatus node(boolean available, @Nullable FailureReason reason, @Nullable String error) {
		return new NodeStatus("a:1", available, Duration.ZERO, Optional.ofNullable(reason), Optional.ofNullable(error),
				Optional.empty(), Optional.empty(), List.of());
	}

}
