/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Backend of the interactive demo page, which shows node failures, held locks, ticket
 * sales with and without locking, and fencing tokens. A real application does not need
 * any of these classes.
 */
@NullMarked
package io.github.redlock.sample.demo;

import org.jspecify.annotations.NullMarked;
