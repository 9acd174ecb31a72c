/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * The core: acquisition, renewal and release of locks. Start with
 * {@link io.github.redlock.internal.lock.Acquisition}.
 */
@NullMarked
package io.github.redlock.internal.lock;

import org.jspecify.annotations.NullMarked;
