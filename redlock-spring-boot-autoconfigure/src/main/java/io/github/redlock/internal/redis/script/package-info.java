/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * The Lua scripts, their keys and arguments, and the interpretation of their replies.
 */
@NullMarked
package io.github.redlock.internal.redis.script;

import org.jspecify.annotations.NullMarked;
