/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Connections that use Lettuce. No other internal package uses Lettuce or Netty.
 */
@NullMarked
package io.github.redlock.internal.redis.lettuce;

import org.jspecify.annotations.NullMarked;
