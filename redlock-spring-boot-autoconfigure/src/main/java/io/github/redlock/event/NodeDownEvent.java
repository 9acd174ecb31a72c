/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

/**
 * Published when a node has become unavailable. The node is excluded from voting until it
 * responds to a health probe.
 *
 * @param nodeSet the name of the node set
 * @param node the name of the node
 * @param error the most recent failure
 * @since 1.0.0
 */
public record NodeDownEvent(String nodeSet, String node, Throwable error) implements RedlockEvent {
}
