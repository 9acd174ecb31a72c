/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

import java.util.List;
import java.util.OptionalLong;

/**
 * Published when a lock has been released on a quorum of nodes or handed off to a waiter
 * in this JVM.
 * <p>
 * This event is published as a Spring application event only if
 * {@code redlock.lock-events=true}.
 *
 * @param nodeSet the name of the node set
 * @param lockId correlates the events of one lock; unique within this JVM
 * @param resources the locked resources
 * @param fencingToken the fencing token of the lock, if it has one
 * @param wasValid {@code false} if the release revealed that the lock had been lost
 * @since 1.0.0
 */
public record LockReleasedEvent(String nodeSet, long lockId, List<String> resources, OptionalLong fencingToken,
		boolean wasValid) implements RedlockEvent {
}
