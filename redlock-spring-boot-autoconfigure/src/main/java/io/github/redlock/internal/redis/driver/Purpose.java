/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

/** What a connection is used for. */
public enum Purpose {

	SCRIPTS, SUBSCRIPTION,

	/** Asking a Sentinel or a cluster member for addresses. */
	DISCOVERY

}
