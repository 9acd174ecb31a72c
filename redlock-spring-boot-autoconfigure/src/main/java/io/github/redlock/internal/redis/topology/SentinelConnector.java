/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.topology;

import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Purpose;

/** Connects to the master that the Sentinels currently name. Thread-safe. */
public final class SentinelConnector {

	private final NodeConnector connector;

	private final SentinelAgreement agreement = new SentinelAgreement();

	public SentinelConnector(NodeConnector connector) {
		this.connector = connector;
	}

	/** Open a connection that becomes stale when the Sentinels name another master. */
	public DriverConnection openForScripts() {
		return open(Purpose.SCRIPTS);
	}

	public DriverConnection openForSubscription() {
		return open(Purpose.SUBSCRIPTION);
	}

	private DriverConnection open(Purpose purpose) {
		return this.connector.withSettings((settings) -> new SentinelWatcher(this.connector, settings, this.agreement)
			.openMaster(settings, purpose));
	}

}
