/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.TestClients;
import org.junit.jupiter.api.AfterEach;

/**
 * Base class for tests that run Redlock clients against real Redis servers without a
 * Spring application context.
 */
abstract class AbstractQuorumIT {

	private final List<AutoCloseable> opened = new ArrayList<>();

	protected RedisServers servers;

	protected void start(int size, String... arguments) {
		this.servers = new RedisServers(size, arguments);
	}

	protected DefaultRedlock client() {
		return client((builder) -> {
		});
	}

	protected DefaultRedlock client(Consumer<DefaultRedlockBuilder> customizer) {
		RedisLockNodes nodes = TestConnections.nodes("redlock:");
		for (int i = 0; i < this.servers.servers().size(); i++) {
			nodes.add(TestConnections.named("node" + i), TestConnections.to(this.servers.server(i).port()));
		}
		DefaultRedlockBuilder builder = TestClients.builder().nodes(nodes.nodes());
		customizer.accept(builder);
		return opened(builder.assemble(), nodes);
	}

	/** Register a client and its nodes to be closed after the test. */
	protected DefaultRedlock opened(DefaultRedlock redlock, RedisLockNodes nodes) {
		this.opened.add(redlock);
		this.opened.add(nodes);
		return redlock;
	}

	@AfterEach
	void closeAll() throws Exception {
		for (AutoCloseable closeable : this.opened) {
			closeable.close();
		}
		if (this.servers != null) {
			this.servers.close();
		}
	}

}
