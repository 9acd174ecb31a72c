/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

/**
 * Published when a node that was down is available again.
 *
 * @param nodeSet the name of the node set
 * @param node the name of the node
 * @since 1.0.0
 */
public record NodeUpEvent(String nodeSet, String node) implements RedlockEvent {
}
