/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Waiting for a lock: the queues in this process, handoffs, the retry policy, and the
 * sharing of one read lock among local readers.
 */
@NullMarked
package io.github.redlock.internal.core.waiting;

import org.jspecify.annotations.NullMarked;
