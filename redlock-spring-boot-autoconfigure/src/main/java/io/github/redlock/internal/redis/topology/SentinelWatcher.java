/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.topology;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.concurrent.DaemonThreads;
import io.github.redlock.internal.redis.driver.Address;
import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.script.QueryCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Asks the Sentinels for the address of the master, and then polls them for as long as
 * one connection to that master is open. This is necessary because the former master
 * keeps accepting writes for about ten seconds after a planned failover. Polling is used
 * instead of a subscription because polling also detects an unresponsive Sentinel.
 * <p>
 * The connection becomes stale only if the Sentinels {@linkplain SentinelAgreement agree}
 * on another master. It stays in use while they are silent or tied.
 */
final class SentinelWatcher implements DriverConnection.Watcher {

	private static final long POLL_MILLIS = 200;

	/** The longest interval between polls while too few Sentinels agree. */
	private static final long MAX_BACKOFF_MILLIS = 2000;

	private static final Logger logger = BackgroundLogger.of(SentinelWatcher.class);

	private final NodeConnector connector;

	private final SentinelAgreement agreement;

	private final String masterName;

	private final CountDownLatch stopped = new CountDownLatch(1);

	/** The open connections to Sentinels, which only one thread uses at a time. */
	private final Map<Address, DriverConnection> connections = new HashMap<>();

	private List<Address> sentinels;

	private volatile boolean changed;

	SentinelWatcher(NodeConnector connector, ConnectionSource settings, SentinelAgreement agreement) {
		this.connector = connector;
		this.agreement = agreement;
		this.masterName = Objects.requireNonNull(settings.sentinels()).master();
		this.sentinels = sentinels(settings);
	}

	/**
	 * Open a connection to the current master, and watch it unless it is a subscription.
	 */
	DriverConnection openMaster(ConnectionSource settings, Purpose purpose) {
		DriverConnection connection = null;
		try {
			Address master = findMaster(null);
			connection = this.connector.openServer(settings, master, this.sentinels.stream().map(Address::host),
					purpose);
			if (purpose == Purpose.SCRIPTS) {
				connection.watchWith(this);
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

	private Address findMaster(@Nullable Address current) {
		Address master = this.agreement.findMaster(this.sentinels, current, this::askForMaster);
		List.copyOf(this.connections.keySet())
			.stream()
			.filter(Predicate.not(this.agreement::reliesOn))
			.forEach(this::disconnect);
		return master;
	}

	private static List<Address> sentinels(ConnectionSource settings) {
		return Objects.requireNonNull(settings.sentinels()).sentinels().stream().distinct().toList();
	}

	private Address askForMaster(Address sentinel) {
		try {
			List<String> fields = QueryCall.texts(this.connections.computeIfAbsent(sentinel, this::connect)
				.query("SENTINEL", "get-master-addr-by-name", this.masterName));
			if (fields.size() != 2) {
				throw new IllegalStateException("it does not monitor a master named '" + this.masterName + "'");
			}
			return new Address(fields.get(0), Integer.parseInt(fields.get(1)));
		}
		catch (RuntimeException ex) {
			disconnect(sentinel);
			throw ex;
		}
	}

	/** Connect with the current settings, such as a rotated password or new addresses. */
	private DriverConnection connect(Address sentinel) {
		return this.connector.withSettings((settings) -> {
			this.sentinels = sentinels(settings);
			return this.connector.openServer(settings, sentinel, Stream.empty(), Purpose.DISCOVERY);
		});
	}

	private void watch(Address master) {
		try {
			long delay = POLL_MILLIS;
			while (!this.changed && !this.stopped.await(delay, TimeUnit.MILLISECONDS)) {
				delay = poll(master) ? POLL_MILLIS : Math.min(2 * delay, MAX_BACKOFF_MILLIS);
			}
		}
		catch (InterruptedException _) {
			Thread.currentThread().interrupt();
		}
		finally {
			this.changed = true;
			disconnect();
		}
	}

	/** Check whether the master has changed, and return whether the Sentinels agree. */
	private boolean poll(Address master) {
		try {
			this.changed = !master.equals(findMaster(master));
			return true;
		}
		catch (RuntimeException ex) {
			logger.debug("The Sentinels have not confirmed master '{}'; retrying", this.masterName, ex);
			return false;
		}
	}

	private void disconnect() {
		List.copyOf(this.connections.keySet()).forEach(this::disconnect);
	}

	private void disconnect(Address sentinel) {
		Optional.ofNullable(this.connections.remove(sentinel)).ifPresent(DriverConnection::close);
	}

	@Override
	public boolean isOutdated() {
		return this.changed;
	}

	@Override
	public void stop() {
		this.stopped.countDown();
	}

}
