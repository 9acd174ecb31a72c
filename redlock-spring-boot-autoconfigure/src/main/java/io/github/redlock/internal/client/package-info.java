/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * The implementation of {@link io.github.redlock.Redlock}, and the code that assembles
 * it.
 */
@NullMarked
package io.github.redlock.internal.client;

import org.jspecify.annotations.NullMarked;
