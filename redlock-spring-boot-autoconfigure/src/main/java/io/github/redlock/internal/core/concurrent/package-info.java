/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * The clock and its timers ({@code TimeSource}), and the relay, the callback pools and
 * the parking of callers ({@code Threads}).
 */
@NullMarked
package io.github.redlock.internal.core.concurrent;

import org.jspecify.annotations.NullMarked;
