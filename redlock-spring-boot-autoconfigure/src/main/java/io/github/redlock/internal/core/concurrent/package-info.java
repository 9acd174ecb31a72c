/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Clocks, timers, threads and executors.
 */
@NullMarked
package io.github.redlock.internal.core.concurrent;

import org.jspecify.annotations.NullMarked;
