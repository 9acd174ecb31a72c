/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Waiting for a lock: the queues in this process, handoffs and the retry policy.
 */
@NullMarked
package io.github.redlock.internal.core.waiting;

import org.jspecify.annotations.NullMarked;
