/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

/**
 * Published when this instance has become the leader of an election. This event is never
 * dropped.
 *
 * @param nodeSet the name of the node set
 * @param election the name of the election
 * @since 1.0.0
 */
public record LeaderElectedEvent(String nodeSet, String election) implements RedlockEvent {

}
