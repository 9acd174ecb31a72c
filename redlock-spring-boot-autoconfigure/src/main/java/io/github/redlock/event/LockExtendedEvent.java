/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Published when a quorum has confirmed a manual or automatic extension.
 * <p>
 * This event is published as a Spring application event only if
 * {@code redlock.lock-events=true}.
 *
 * @param nodeSet the name of the node set
 * @param lockId correlates the events of one lock; unique within this JVM
 * @param resources the locked resources
 * @param fencingToken the fencing token of the lock, if it has one
 * @param remainingValidity the validity of the lock immediately after the extension
 * @since 1.0.0
 */
public record LockExtendedEvent(String nodeSet, long lockId, List<String> resources, OptionalLong fencingToken,
		Duration remainingValidity) implements RedlockEvent {
}
