/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Connections that use Jedis, Lettuce or another Spring Data Redis driver.
 */
@NullMarked
package io.github.redlock.internal.redis.driver;

import org.jspecify.annotations.NullMarked;
