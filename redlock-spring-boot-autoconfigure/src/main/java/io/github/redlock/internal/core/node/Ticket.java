/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

import java.time.Duration;

/**
 * The position of a waiter in the queue of a resource. The waiter sends the same ticket
 * to every node, so the nodes agree on the order without coordination (Lamport, "Time,
 * Clocks, and the Ordering of Events in a Distributed System", 1978).
 *
 * @param number the arrival time in microseconds, from 1 to 2^53; unique within a client
 * @param subscriber the client id. The id determines the notification channel and the
 * order of tickets with the same number
 * @param maxHolders the number of permits in the waiter's original request. This number
 * stays the same if the lock is later downgraded
 * @param lifetime how long a node keeps the waiter in the queue if the waiter makes no
 * further attempt
 */
public record Ticket(long number, String subscriber, int maxHolders, Duration lifetime) {

}
