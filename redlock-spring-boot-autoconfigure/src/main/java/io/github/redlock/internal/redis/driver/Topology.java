/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

/** How the library finds the servers of a node. */
public enum Topology {

	/** The configured address leads to the server. */
	DIRECT,

	SENTINEL, CLUSTER;

	public static Topology of(ConnectionSource source) {
		return (source.cluster() != null) ? CLUSTER : (source.sentinels() != null) ? SENTINEL : DIRECT;
	}

}
