/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Decides which replicas of a server must acknowledge a lock. This package performs no
 * I/O.
 */
@NullMarked
package io.github.redlock.internal.redis.replica;

import org.jspecify.annotations.NullMarked;
