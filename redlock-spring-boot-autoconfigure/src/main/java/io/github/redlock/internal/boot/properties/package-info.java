/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Reads and checks the properties, and passes them to the builder of a client.
 */
@NullMarked
package io.github.redlock.internal.boot.properties;

import org.jspecify.annotations.NullMarked;
