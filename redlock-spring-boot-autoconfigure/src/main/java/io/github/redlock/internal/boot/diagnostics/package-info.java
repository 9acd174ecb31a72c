/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Reports an unsupported Spring Boot version and unsafe combinations of libraries, and
 * explains a failed startup.
 */
@NullMarked
package io.github.redlock.internal.boot.diagnostics;

import org.jspecify.annotations.NullMarked;
