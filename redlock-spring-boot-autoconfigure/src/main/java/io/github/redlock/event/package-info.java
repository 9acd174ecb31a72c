/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Events that report changes to locks, nodes and the quorum. Receive these events with an
 * {@code @EventListener} method or a {@link io.github.redlock.RedlockListener}.
 * <p>
 * Events are published asynchronously on a callback thread, in order for each node set. A
 * later release may add new event types and may add components to the existing event
 * records, whose constructors are therefore not API.
 */
@NullMarked
package io.github.redlock.event;

import org.jspecify.annotations.NullMarked;
