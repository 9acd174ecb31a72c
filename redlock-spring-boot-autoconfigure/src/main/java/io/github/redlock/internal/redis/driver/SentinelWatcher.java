/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.github.redlock.internal.concurrent.BackgroundLogger;
import io.github.redlock.internal.concurrent.DaemonThreads;
import io.github.redlock.internal.redis.script.QueryCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.data.redis.connection.RedisSentinelConfiguration;

/**
 * Asks Sentinel for the address of the master, and then polls it for as long as one
 * connection to that master is open. This is necessary because the former master keeps
 * accepting writes for about ten seconds after a planned failover. Polling is used
 * instead of a subscription because polling also detects an unresponsive Sentinel.
 */
final class SentinelWatcher implements DriverConnection.FailoverWatcher {

	private static final long POLL_MILLIS = 200;

	/** The longest interval between connection attempts while no Sentinel responds. */
	private static final long MAX_BACKOFF_MILLIS = 2000;

	private static final Logger logger = BackgroundLogger.of(SentinelWatcher.class);

	private final NodeConnector connector;

	/** The Sentinel that has answered last. All watchers of a node share this value. */
	private final AtomicReference<@Nullable Address> responsive;

	private final String masterName;

	private final CountDownLatch stopped = new CountDownLatch(1);

	private @Nullable DriverConnection sentinel;

	private volatile boolean changed;

	SentinelWatcher(NodeConnector connector, RedisSentinelConfiguration sentinels,
			AtomicReference<@Nullable Address> responsive) {
		this.connector = connector;
		this.responsive = responsive;
		this.masterName = Objects.requireNonNull(Objects.requireNonNull(sentinels.getMaster()).getName());
	}

	/**
	 * Open a connection to the current master, and watch it unless it is a subscription.
	 */
	DriverConnection openMaster(ConnectionSource settings, Purpose purpose) {
		Address master = connect(settings);
		DriverConnection connection = null;
		try {
			connection = this.connector.openServer(settings, master, sentinels(settings).map(Address::host), purpose);
			if (purpose == Purpose.SCRIPTS) {
				connection.watcher = this;
				DaemonThreads.create("redlock-sentinel-" + this.connector.node(), () -> watch(master)).start();
			}
			else {
				disconnect();
			}
			return connection;
		}
		catch (RuntimeException | Error ex) {
			disconnect();
			Optional.ofNullable(connection).ifPresent(DriverConnection::close);
			throw ex;
		}
	}

	/** Connect to the first Sentinel that knows the master, and return its answer. */
	private Address connect(ConnectionSource settings) {
		Address last = this.responsive.get();
		Stream<Address> addresses = sentinels(settings)
			.sorted(Comparator.comparing((address) -> !address.equals(last)));
		return NodeConnector.tryEach(addresses, (address) -> {
			this.sentinel = this.connector.openServer(settings, address, Stream.empty(), Purpose.DISCOVERY);
			Address master = askForMaster(this.sentinel);
			this.responsive.set(address);
			return master;
		});
	}

	private static Stream<Address> sentinels(ConnectionSource settings) {
		return Objects.requireNonNull(settings.sentinels()).getSentinels().stream().map(Address::of);
	}

	private Address askForMaster(DriverConnection connection) {
		try {
			List<String> fields = QueryCall
				.texts(connection.query("SENTINEL", "get-master-addr-by-name", this.masterName));
			if (fields.size() != 2) {
				throw new IllegalStateException("Sentinel does not monitor a master named '" + this.masterName + "'");
			}
			return new Address(fields.get(0), Integer.parseInt(fields.get(1)));
		}
		catch (RuntimeException ex) {
			disconnect();
			throw ex;
		}
	}

	private void watch(Address master) {
		try {
			long delay = POLL_MILLIS;
			while (!this.changed && !this.stopped.await(delay, TimeUnit.MILLISECONDS)) {
				delay = poll(master) ? POLL_MILLIS : Math.min(2 * delay, MAX_BACKOFF_MILLIS);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		finally {
			this.changed = true;
			disconnect();
		}
	}

	/**
	 * Check whether the master has changed, and return whether a Sentinel has answered.
	 */
	private boolean poll(Address master) {
		try {
			// A new connection uses the current settings, such as a rotated password.
			this.changed = !master.equals(
					(this.sentinel != null) ? askForMaster(this.sentinel) : this.connector.withSettings(this::connect));
			return true;
		}
		catch (RuntimeException ex) {
			logger.debug("No Sentinel of master '{}' has answered; retrying", this.masterName, ex);
			return false;
		}
	}

	private void disconnect() {
		if (this.sentinel != null) {
			this.sentinel.close();
			this.sentinel = null;
		}
	}

	@Override
	public boolean hasMasterChanged() {
		return this.changed;
	}

	@Override
	public void stop() {
		this.stopped.countDown();
	}

}
