/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Sample ticket shop that uses distributed locks to coordinate multiple instances.
 */
@NullMarked
package io.github.redlock.sample;

import org.jspecify.annotations.NullMarked;
