/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

/**
 * Published when a request to a node has failed, even if the operation still reached a
 * quorum. This event corresponds to the {@code error} event of the node-redlock library.
 * Unlike that event, a {@code NodeErrorEvent} is not published when another client holds
 * the lock. Requests that are skipped because the node is already down are not reported.
 *
 * @param nodeSet the name of the node set
 * @param node the name of the node
 * @param error the cause of the failure
 * @since 1.0.0
 */
public record NodeErrorEvent(String nodeSet, String node, Throwable error) implements RedlockEvent {
}
