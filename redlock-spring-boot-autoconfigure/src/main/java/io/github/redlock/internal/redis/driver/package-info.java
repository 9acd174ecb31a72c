/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * What the library needs from a Redis driver, and the settings that it passes to one. The
 * packages {@code jedis} and {@code lettuce} implement these types.
 */
@NullMarked
package io.github.redlock.internal.redis.driver;

import org.jspecify.annotations.NullMarked;
