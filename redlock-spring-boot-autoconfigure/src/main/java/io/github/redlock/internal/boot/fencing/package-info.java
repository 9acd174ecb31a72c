/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Opens the fencing tables that an application needs at startup, and reports which of its
 * transactions are fenced. Start with
 * {@link io.github.redlock.internal.boot.fencing.FencingStartup}.
 */
@NullMarked
package io.github.redlock.internal.boot.fencing;

import org.jspecify.annotations.NullMarked;
