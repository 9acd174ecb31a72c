/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Nodes that are backed by Redis: request dispatching, notifications and server checks.
 */
@NullMarked
package io.github.redlock.internal.redis;

import org.jspecify.annotations.NullMarked;
