/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Reserves each scheduled time of a resource for one instance.
 */
@NullMarked
package io.github.redlock.internal.core.reservation;

import org.jspecify.annotations.NullMarked;
