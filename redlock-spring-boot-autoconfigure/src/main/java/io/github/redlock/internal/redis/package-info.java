/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Nodes that are backed by Redis: connections, request dispatching, replicas and
 * notifications. The Lua scripts are resources of the package {@code script}.
 * <p>
 * This group may use only {@code core}, whose node interface it implements. Start with
 * {@link io.github.redlock.internal.redis.RedisLockNode}.
 */
@NullMarked
package io.github.redlock.internal.redis;

import org.jspecify.annotations.NullMarked;
