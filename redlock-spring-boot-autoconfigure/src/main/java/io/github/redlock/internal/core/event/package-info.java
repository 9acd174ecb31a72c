/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Delivery of events to listeners and metrics.
 */
@NullMarked
package io.github.redlock.internal.core.event;

import org.jspecify.annotations.NullMarked;
