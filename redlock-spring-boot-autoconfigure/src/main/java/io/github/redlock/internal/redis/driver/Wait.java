/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

/**
 * A {@code WAIT} command, which blocks its connection until replicas have acknowledged
 * the earlier writes of that connection.
 *
 * @param replicas the number of replicas to wait for
 * @param timeoutMillis the maximum time to wait, which must be positive
 */
public record Wait(int replicas, long timeoutMillis) {
}
