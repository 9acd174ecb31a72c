/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

import org.jspecify.annotations.Nullable;

/** Connects to the master that Sentinel currently names. Thread-safe. */
public final class SentinelConnector {

	private final NodeConnector connector;

	/** The Sentinel that has answered last, which is asked first. */
	private final AtomicReference<@Nullable Address> responsive = new AtomicReference<>();

	public SentinelConnector(NodeConnector connector) {
		this.connector = connector;
	}

	/** Open a connection that becomes stale when Sentinel names another master. */
	public DriverConnection openForScripts() {
		return open(Purpose.SCRIPTS);
	}

	public DriverConnection openForSubscription() {
		return open(Purpose.SUBSCRIPTION);
	}

	private DriverConnection open(Purpose purpose) {
		return this.connector.withSettings((settings) -> new SentinelWatcher(this.connector,
				Objects.requireNonNull(settings.sentinels()), this.responsive)
			.openMaster(settings, purpose));
	}

}
