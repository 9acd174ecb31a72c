/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

import java.util.List;

import io.github.redlock.LockNotAcquiredException;

/**
 * Published when an acquisition has failed and will not be retried.
 *
 * @param nodeSet the name of the node set
 * @param resources the requested resources
 * @param error the reason for the failure
 * @since 1.0.0
 */
public record LockNotAcquiredEvent(String nodeSet, List<String> resources,
		LockNotAcquiredException error) implements RedlockEvent {
}
