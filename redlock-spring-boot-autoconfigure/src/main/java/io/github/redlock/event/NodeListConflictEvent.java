/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.event;

/**
 * Published when another running instance uses an incompatible node list. With
 * incompatible lists, both instances could hold the same lock.
 *
 * @param nodeSet the name of the node set
 * @param description a message that names both node lists
 * @since 1.0.0
 */
public record NodeListConflictEvent(String nodeSet, String description) implements RedlockEvent {
}
