/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Voting rounds, node health and pending releases.
 */
@NullMarked
package io.github.redlock.internal.core.quorum;

import org.jspecify.annotations.NullMarked;
