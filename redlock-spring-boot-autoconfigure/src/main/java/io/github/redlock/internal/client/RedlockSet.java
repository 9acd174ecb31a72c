/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.redis.RedisLockNodes;
import org.jspecify.annotations.Nullable;

/**
 * A named set of nodes and the client that acquires locks on those nodes.
 *
 * @param name {@code redlock} for {@code redlock.nodes}, otherwise the name under
 * {@code redlock.sets}
 * @param redlock the client
 * @param nodes the Redis nodes, or {@code null} for in-memory locks
 */
public record RedlockSet(String name, DefaultRedlock redlock, @Nullable RedisLockNodes nodes) {
	/**
	 * Check that all nodes are distinct Redis servers. If two nodes are found to be the
	 * same server within the timeout, close the client and throw an exception. A
	 * duplicate that is detected later is logged and excluded from the quorum.
	 */
	public void checkServers(Duration timeout) {
		Optional.ofNullable(this.nodes).flatMap((nodes) -> nodes.findSharedServer(timeout)).ifPresent((problem) -> {
			this.redlock.close();
			throw new RedlockConfigurationException("The nodes are not suitable for locks: " + problem + ".",
					"List each independent Redis or Valkey deployment once, with the settings for its topology.");
		});
	}

	/**
	 * Close the client and throw an exception if a server can lose locks. Call this
	 * method after {@link #checkServers}, and only at the first start, because a client
	 * that has been running only warns.
	 */
	public void checkSafety() {
		Optional.ofNullable(this.nodes).flatMap(RedisLockNodes::findUnsafeServer).ifPresent((error) -> {
			this.redlock.close();
			throw error;
		});
	}

	/** Close the connections as soon as no caller holds or waits for a lock. */
	public void disconnectWhenIdle() {
		if (this.redlock.active().countHeld() + this.redlock.active().countWaiting() == 0) {
			disconnect();
		}
		else {
			var _ = this.redlock.active().whenIdle().thenRun(this::disconnect);
		}
	}

	private void disconnect() {
		if (this.nodes != null) {
			this.redlock.pause();
			this.nodes.disconnect();
		}
	}

}
