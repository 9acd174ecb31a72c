/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Leader elections, which wait for a lock and run callbacks while they hold it.
 */
@NullMarked
package io.github.redlock.internal.recipe.election;

import org.jspecify.annotations.NullMarked;
