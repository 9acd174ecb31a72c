/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.net.SocketAddress;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.github.redlock.internal.redis.script.NodeErrors;
import io.lettuce.core.RedisClient;
import io.lettuce.core.sentinel.api.StatefulRedisSentinelConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.data.redis.connection.NamedNode;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Detects failovers by polling Sentinel for the address of the master. This is necessary
 * because Lettuce looks up the address only when it connects, and the former master keeps
 * accepting writes for about ten seconds after a planned failover. Polling is used
 * instead of a subscription because polling also detects an unresponsive Sentinel.
 */
final class SentinelWatcher implements Runnable {

	private static final long POLL_MILLIS = 200;

	private static final Logger logger = LoggerFactory.getLogger(SentinelWatcher.class);

	private final CountDownLatch stopped = new CountDownLatch(1);

	private final RedisClient client;

	private final String master;

	private final SocketAddress address;

	/**
	 * The connection to Sentinel. The connection is closed when the Lettuce client shuts
	 * down.
	 */
	private StatefulRedisSentinelConnection<String, String> sentinel;

	private volatile boolean changed;

	private SentinelWatcher(RedisClient client, String master) {
		this.client = client;
		this.master = master;
		this.sentinel = client.connectSentinel();
		this.address = Objects.requireNonNull(this.sentinel.sync().getMasterAddrByName(master),
				"Sentinel does not monitor a master named '" + master + "'");
	}

	/**
	 * Create a watcher for the factory's current master, or return {@code null} if the
	 * factory does not use Sentinel.
	 */
	static @Nullable SentinelWatcher of(RedisConnectionFactory factory) {
		if (factory instanceof LettuceConnectionFactory lettuce && lettuce.getSentinelConfiguration() != null) {
			NamedNode master = Objects.requireNonNull(lettuce.getSentinelConfiguration().getMaster());
			return new SentinelWatcher((RedisClient) lettuce.getRequiredNativeClient(),
					Objects.requireNonNull(master.getName()));
		}
		return null;
	}

	boolean hasMasterChanged() {
		return this.changed;
	}

	@Override
	public void run() {
		try {
			while (!this.changed && !this.stopped.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
				poll();
			}
		}
		catch (InterruptedException ex) {
			this.changed = true;
			Thread.currentThread().interrupt();
		}
	}

	private void poll() {
		try {
			this.changed = !this.address.equals(this.sentinel.sync().getMasterAddrByName(this.master));
		}
		catch (RuntimeException ex) {
			reconnect();
		}
	}

	private void reconnect() {
		try {
			StatefulRedisSentinelConnection<String, String> failed = this.sentinel;
			this.sentinel = this.client.connectSentinel();
			failed.close();
		}
		catch (RuntimeException ex) {
			// If the credentials may have been rotated, report a change of master. This
			// makes the node reconnect, which is the only way to pick up the new
			// credentials.
			this.changed = NodeErrors.requiresReconnect(ex);
			logger.debug("No Sentinel of master '{}' is reachable; retrying", this.master, ex);
		}
	}

	void stop() {
		this.stopped.countDown();
	}

}
