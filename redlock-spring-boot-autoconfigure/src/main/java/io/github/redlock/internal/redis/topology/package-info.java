/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Finds the current server of a standalone, Sentinel or cluster node, with any driver.
 */
@NullMarked
package io.github.redlock.internal.redis.topology;

import org.jspecify.annotations.NullMarked;
