/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Creates the clients of a Spring Boot application, publishes their events, and ties them
 * to its startup and shutdown. The auto-configurations only declare these classes as
 * beans.
 * <p>
 * This group may use every other group, and none uses it. Of the {@code autoconfigure}
 * package, it may use only the properties, the connection details and the three
 * customizers. Start with {@link io.github.redlock.internal.boot.RedlockFactory}.
 */
@NullMarked
package io.github.redlock.internal.boot;

import org.jspecify.annotations.NullMarked;
