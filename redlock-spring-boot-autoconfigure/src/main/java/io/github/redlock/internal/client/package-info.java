/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * The implementation of {@link io.github.redlock.Redlock}, the code that assembles it,
 * and its optional parts: in-memory nodes and metrics.
 * <p>
 * This group may use every other group except {@code aop} and {@code boot}. Start with
 * {@link io.github.redlock.internal.client.DefaultRedlock}.
 */
@NullMarked
package io.github.redlock.internal.client;

import org.jspecify.annotations.NullMarked;
