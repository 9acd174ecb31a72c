/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import io.github.redlock.internal.redis.driver.Topology;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one node that do not change while it is in use.
 *
 * @param name the unique node name
 * @param address identifies the server when node lists are compared; instances must not
 * use the same address for different servers
 * @param topology how the servers are found
 * @param waitForReplicas the number of replicas that must acknowledge a lock, or
 * {@code null} to wait for the replicas that are in sync
 */
public record NodeSettings(String name, String address, Topology topology, @Nullable Integer waitForReplicas) {

}
