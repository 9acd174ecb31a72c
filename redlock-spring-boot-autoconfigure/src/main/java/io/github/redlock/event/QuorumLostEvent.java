/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

/**
 * Published when too few nodes are available for a quorum. Locks cannot be acquired until
 * a {@link QuorumRegainedEvent} follows, and held locks can expire in the meantime.
 *
 * @param nodeSet the name of the node set
 * @param availableNodes the number of available nodes
 * @param quorum the number of nodes required for a quorum
 * @since 1.0.0
 */
public record QuorumLostEvent(String nodeSet, int availableNodes, int quorum) implements RedlockEvent {
}
