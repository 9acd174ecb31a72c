/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.actuate;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockStatus;
import io.github.redlock.RedlockStatus.NodeStatus;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.Proxies;
import io.github.redlock.internal.core.node.LockNode.Pause;

/**
 * The health of a node set.
 * <p>
 * Only the health details are API. This class can change in a minor release.
 *
 * @param up whether a quorum of nodes is available, and each fencing table that a locked
 * transaction needs is usable
 * @param details the health details: {@code state}, {@code availableNodes},
 * {@code totalNodes}, {@code quorum}, {@code quorumMargin}, {@code nodes},
 * {@code conflict} if node lists are incompatible, and {@code fencing} if a fencing table
 * is unusable
 * @since 1.0.0
 */
public record RedlockHealth(boolean up, Map<String, Object> details) {

	/**
	 * The maximum time to wait for the nodes to be probed. This limit is not normally
	 * reached, because the probe of an unresponsive node fails after the command timeout.
	 */
	private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

	private static final double NANOS_PER_MILLI = 1_000_000;

	/**
	 * Probe each available node once and report the result. This method blocks for up to
	 * approximately one command timeout, or longer if a node has replicas.
	 * @param redlock the instance to check; a mock or a custom implementation is not
	 * probed, and its {@link Redlock#status() status} is reported instead
	 * @return the current health
	 */
	public static RedlockHealth of(Redlock redlock) {
		Map<String, Object> details = new LinkedHashMap<>();
		RedlockStatus status = probe(redlock, details);
		details.put("state", (status.margin() < 0) ? State.NO_QUORUM
				: status.nodes().stream().allMatch(RedlockHealth::grantsLocks) ? State.HEALTHY : State.DEGRADED);
		details.put("availableNodes", status.availableNodes());
		details.put("totalNodes", status.nodes().size());
		details.put("quorum", status.quorum());
		details.put("quorumMargin", status.margin());
		status.membership().conflict().ifPresent((conflict) -> details.put("conflict", conflict));
		details.put("nodes", nodes(status));
		List<String> obstacles = Proxies.findClient(redlock)
			.map((client) -> client.scopeContext().fencingObstacles())
			.orElse(List.of());
		if (!obstacles.isEmpty()) {
			details.put("fencing", String.join(" ", obstacles));
		}
		return new RedlockHealth(status.margin() >= 0 && obstacles.isEmpty(), details);
	}

	private static boolean grantsLocks(NodeStatus node) {
		return node.available() && node.reason().filter(Pause::isReason).isEmpty();
	}

	private static RedlockStatus probe(Redlock redlock, Map<String, Object> details) {
		Optional<DefaultRedlock> client = Proxies.findClient(redlock);
		try {
			if (client.isPresent()) {
				return client.get().probe().get(PROBE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
			}
		}
		catch (InterruptedException _) {
			Thread.currentThread().interrupt();
		}
		catch (ExecutionException | TimeoutException ex) {
			details.put("probeError", String.valueOf(ex));
		}
		return redlock.status();
	}

	/** Describe the nodes by name, for both the health details and the endpoint. */
	static Map<String, Object> nodes(RedlockStatus status) {
		Map<String, Object> nodes = new LinkedHashMap<>();
		for (NodeStatus node : status.nodes()) {
			Map<String, Object> details = new LinkedHashMap<>();
			details.put("available", node.available());
			details.put("timeInStateMillis", node.timeInState().toMillis());
			node.server().ifPresent((server) -> details.put("server", server));
			node.roundTrip().ifPresent((time) -> details.put("roundTripMillis", time.toNanos() / NANOS_PER_MILLI));
			node.reason().ifPresent((reason) -> details.put("failure", reason));
			node.error().ifPresent((error) -> details.put("error", error));
			if (!node.warnings().isEmpty()) {
				details.put("warnings", node.warnings());
			}
			nodes.put(node.name(), details);
		}
		return nodes;
	}

	/**
	 * The values of the {@code state} detail.
	 */
	public enum State {

		/** All nodes are available. */
		HEALTHY,

		/**
		 * A quorum is available, but a node is unavailable or is pausing new locks after
		 * a restart.
		 */
		DEGRADED,

		/** Too few nodes are available to acquire locks. */
		NO_QUORUM

	}

}
