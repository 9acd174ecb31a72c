/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

/**
 * Published when this instance is no longer the leader of an election. This event is
 * never dropped. The release of the lock does not wait for listeners, so stop the
 * leader's work in {@link io.github.redlock.LeaderElection#onRevoked} instead.
 *
 * @param nodeSet the name of the node set
 * @param election the name of the election
 * @param reason a description for diagnostics, whose format may change
 * @since 1.0.0
 */
public record LeaderRevokedEvent(String nodeSet, String election, String reason) implements RedlockEvent {

}
