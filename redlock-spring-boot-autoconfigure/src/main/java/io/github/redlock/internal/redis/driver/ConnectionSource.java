/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.time.Duration;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

/** The driver and the settings with which connections to a node are opened. */
public abstract class ConnectionSource {

	/** Return the Sentinel settings, if this source is for such a node. */
	public abstract Servers.@Nullable Sentinel sentinels();

	/** Return the Redis Cluster settings, if this source is for such a node. */
	public abstract Servers.@Nullable Cluster cluster();

	public abstract boolean usesTls();

	/**
	 * Open a connection. Closing that connection also {@linkplain #release() releases}
	 * this source.
	 */
	public abstract DriverConnection open(String node, Purpose purpose, Duration readTimeout);

	/**
	 * Return a source for one server of a Sentinel or cluster node.
	 * @param name the name to verify in the server's certificate, if its address has none
	 */
	public abstract ConnectionSource forServer(Servers.Standalone server, @Nullable ServerName name, Purpose purpose,
			Duration connectTimeout);

	/** Return a check of whether other settings have replaced these since this call. */
	public BooleanSupplier watchReplacement() {
		return () -> false;
	}

	/** Free the resources of this source. This method does not throw. */
	public void release() {
	}

}
