package io.github.redlock.internal.node;

import java.time.Duration;

/**
 * The position of a waiter in the queue of a resource. The waiter sends the same ticket
 * to every node, so the nodes agree on the order without coordination (Lamport, "Time,
 * Clocks, and the Ordering of Events in a Distributed System", 1978).
 *
 * @param number the arrival time in microseconds, from 1 to 2^53; unique within a client
 * @param client the client id, which breaks ties and selects the notification channel
 * @param permits the permits that the waiter requested, which a downgrade does not change
 * @param lifetime how long a node keeps the waiter in the queue without another attempt
 */
public record Ticket(long number, String client, int permits, Duration lifetime) {

}
