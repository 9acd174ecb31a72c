/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

import java.util.List;
import java.util.OptionalLong;

import io.github.redlock.LockReleaseException;

/**
 * Published when no quorum has confirmed a release. The release is retried in the
 * background, and the keys expire after their TTL at the latest.
 *
 * @param nodeSet the name of the node set
 * @param lockId correlates the events of one lock; unique within this JVM
 * @param resources the locked resources
 * @param fencingToken the fencing token of the lock, if it has one
 * @param error the result of the release on each node
 * @since 1.0.0
 */
public record LockReleaseFailedEvent(String nodeSet, long lockId, List<String> resources, OptionalLong fencingToken,
		LockReleaseException error) implements RedlockEvent {
}
