/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * The Redlock algorithm: asking the nodes, counting their votes, waiting, renewing and
 * releasing. It also contains the features that need only the nodes, such as inspection.
 * <p>
 * This group uses no other group, and neither Spring nor a Redis driver, so that tests
 * can run it on simulated nodes in virtual time. Start with
 * {@link io.github.redlock.internal.core.lock.Acquisition}.
 */
@NullMarked
package io.github.redlock.internal.core;

import org.jspecify.annotations.NullMarked;
