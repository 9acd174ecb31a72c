/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.util.List;

import io.github.redlock.autoconfigure.RedlockBuilderCustomizer;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import org.mockito.Mockito;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs an auto-configured client on a {@link FakeCluster}. */
public final class FakeNodes {

	private FakeNodes() {
	}

	/** Apply the properties to fake nodes that run in virtual time. */
	public static ApplicationContextRunner apply(ApplicationContextRunner runner, FakeCluster cluster) {
		InMemoryNodes nodes = Mockito.mock();
		Mockito.when(nodes.newNodes()).thenReturn(List.copyOf(cluster.nodes()));
		return runner.withBean(InMemoryNodes.class, () -> nodes)
			.withBean(RedlockBuilderCustomizer.class, () -> TestConnections
				.internal((core) -> core.time(cluster.time()).callbackExecutor(Runnable::run)));
	}

}
