/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Detection of incompatible node lists, and copying of fencing counters after the node
 * list has changed.
 */
@NullMarked
package io.github.redlock.internal.core.membership;

import org.jspecify.annotations.NullMarked;
