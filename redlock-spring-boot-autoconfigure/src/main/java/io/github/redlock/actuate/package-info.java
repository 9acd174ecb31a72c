/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Health indicator and Actuator endpoint. The classes in this package are thread-safe and
 * require the corresponding optional Spring Boot modules. In the health details and
 * endpoint responses, states are enum constants and durations are numbers of
 * milliseconds. The constructors of the records are not API, because a minor release can
 * add components.
 */
@NullMarked
package io.github.redlock.actuate;

import org.jspecify.annotations.NullMarked;
