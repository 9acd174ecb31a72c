/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

import java.util.List;
import java.util.OptionalLong;

import io.github.redlock.LockLostException;

/**
 * Published once when a lock has been lost before its release. The lock is already
 * invalid. This event is never dropped.
 *
 * @param nodeSet the name of the node set
 * @param lockId correlates the events of one lock; unique within this JVM
 * @param resources the locked resources
 * @param fencingToken the fencing token of the lock, if it has one
 * @param error the reason for the loss
 * @since 1.0.0
 */
public record LockLostEvent(String nodeSet, long lockId, List<String> resources, OptionalLong fencingToken,
		LockLostException error) implements RedlockEvent {
}
