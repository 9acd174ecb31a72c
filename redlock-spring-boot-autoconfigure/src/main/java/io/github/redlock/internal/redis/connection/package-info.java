/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Creates the connection factories of the configured Redis nodes.
 */
@NullMarked
package io.github.redlock.internal.redis.connection;

import org.jspecify.annotations.NullMarked;
