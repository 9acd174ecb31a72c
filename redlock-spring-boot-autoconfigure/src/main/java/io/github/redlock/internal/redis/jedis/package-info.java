/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Connections that use Jedis. No other internal package uses that library.
 */
@NullMarked
package io.github.redlock.internal.redis.jedis;

import org.jspecify.annotations.NullMarked;
