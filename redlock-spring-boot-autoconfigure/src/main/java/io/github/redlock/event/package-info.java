/**
 * Events of locks, nodes and the quorum. Receive them with an {@code @EventListener}
 * method or a {@link io.github.redlock.RedlockListener}.
 * <p>
 * Events are published asynchronously on a callback thread, in order for each node set. A
 * later release may add event types, and components to the existing records.
 */
@NullMarked
package io.github.redlock.event;

import org.jspecify.annotations.NullMarked;
