/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.time.Duration;

import io.github.redlock.NodeConflictPolicy;
import io.github.redlock.internal.client.DefaultRedlockBuilder;

/** Creates clients on nodes that a test provides. */
public final class TestClients {

	private TestClients() {
	}

	/**
	 * Return a builder whose client has no owner name, ignores node list conflicts and
	 * closes without waiting.
	 */
	public static DefaultRedlockBuilder builder() {
		return new DefaultRedlockBuilder().owner("")
			.onConflictingNodes(NodeConflictPolicy.WARN)
			.closeTimeout(Duration.ZERO);
	}

}
