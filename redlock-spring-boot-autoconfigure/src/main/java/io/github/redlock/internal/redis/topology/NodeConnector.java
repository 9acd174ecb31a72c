/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.topology;

import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.driver.ServerName;
import io.github.redlock.internal.redis.driver.Servers;
import io.github.redlock.internal.redis.script.ConnectionFailure;
import org.slf4j.Logger;

/**
 * Opens connections to one node. Every connection leads to a single server. The source of
 * a Sentinel or cluster node only supplies the settings, because the drivers' clients for
 * these topologies bring their own pools and threads.
 *
 * @param node the node name
 * @param sources supplies the source of each connection. A new source lets that
 * connection use the current address and credentials
 * @param connectTimeout the timeout for opening a socket, and for the handshake
 * @param readTimeout how long to wait for a reply before closing the connection
 */
public record NodeConnector(String node, Supplier<ConnectionSource> sources, Duration connectTimeout,
		Duration readTimeout) {

	private static final Logger logger = BackgroundLogger.of(NodeConnector.class);

	/** Apply a function to the node's current settings. */
	<T> T withSettings(Function<ConnectionSource, T> action) {
		ConnectionSource source = this.sources.get();
		try {
			return action.apply(source);
		}
		finally {
			source.release();
		}
	}

	public DriverConnection openForScripts() {
		return open(Purpose.SCRIPTS);
	}

	public DriverConnection openForSubscription() {
		return open(Purpose.SUBSCRIPTION);
	}

	private DriverConnection open(Purpose purpose) {
		ConnectionSource source = this.sources.get();
		return open(source, source, purpose);
	}

	/**
	 * Open a connection to one server of a Sentinel or cluster node. The connection does
	 * not follow redirects or failovers.
	 * @param settings supplies the driver, the credentials and the TLS settings
	 * @param names the host names that may stand for an IP address, see
	 * {@link ServerName}
	 */
	DriverConnection openServer(ConnectionSource settings, Address address, Stream<String> names, Purpose purpose) {
		Servers.Sentinel sentinels = settings.sentinels();
		Servers configured = (sentinels != null) ? sentinels : Objects.requireNonNull(settings.cluster());
		Servers.Standalone server = (sentinels != null && purpose == Purpose.DISCOVERY)
				? new Servers.Standalone(address, 0, sentinels.sentinelCredentials())
				: new Servers.Standalone(address, configured.database(), configured.credentials());
		ServerName name = ServerName.of(address, names).orElse(null);
		try {
			return open(settings, settings.forServer(server, name, purpose, this.connectTimeout), purpose);
		}
		catch (ConnectionFailure ex) {
			// The name of the node shows only its first Sentinel or seed.
			throw (sentinels != null && purpose == Purpose.DISCOVERY) ? ex
					: new ConnectionFailure("server " + address + ": " + ex.getMessage(), ex);
		}
	}

	private DriverConnection open(ConnectionSource settings, ConnectionSource source, Purpose purpose) {
		try {
			BooleanSupplier replacement = settings.watchReplacement();
			DriverConnection connection = source.open(this.node, purpose, this.readTimeout);
			connection.staleAfter(replacement);
			return connection;
		}
		catch (RuntimeException ex) {
			source.release();
			throw ConnectionFailure.onOpening(ex, source.usesTls());
		}
	}

	/**
	 * Apply a function to one address after another, and return its first result.
	 * @throws RuntimeException the failure of the first address, if all have failed
	 */
	static <T> T tryEach(Stream<Address> addresses, Function<Address, T> action) {
		RuntimeException first = null;
		for (Address address : addresses.distinct().toList()) {
			try {
				return action.apply(address);
			}
			catch (RuntimeException ex) {
				logger.debug("Failed to query {}", address, ex);
				first = Objects.requireNonNullElse(first, ex);
			}
		}
		throw Objects.requireNonNull(first, "No address is configured");
	}

}
