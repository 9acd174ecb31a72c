/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import io.github.redlock.internal.core.concurrent.DaemonThreads;
import io.github.redlock.internal.core.concurrent.FullHeap;
import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.core.node.NotificationSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.script.ServerError;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessResourceFailureException;

/**
 * Receives the notifications for one client from one node through the driver's pub/sub
 * API. A background thread checks the connection and reconnects after a failure. It also
 * reconnects when the locks have moved to another server, because a former master can
 * stay up and keep its connections.
 * <p>
 * This class is thread-safe, and its callers never wait for I/O.
 */
final class NotificationSubscription implements Cancellable {

	private static final long HEARTBEAT_MILLIS = 1000;

	private static final int MAX_MISSED_HEARTBEATS = 3;

	private static final long RETRY_MILLIS = 500;

	private static final long MAX_RETRY_MILLIS = 30_000;

	private static final Logger logger = LoggerFactory.getLogger(NotificationSubscription.class);

	private final String node;

	private final Supplier<DriverConnection> opener;

	/** Identifies the server on which the node currently locks. */
	private final Supplier<String> server;

	private final String channel;

	private final NotificationSource.Listener listener;

	/**
	 * The number of times that the node has denied permission to subscribe since it last
	 * granted it. The count is shared with earlier subscriptions to the same node.
	 */
	private final AtomicInteger denials;

	private final CountDownLatch canceled = new CountDownLatch(1);

	NotificationSubscription(String node, Supplier<DriverConnection> opener, Supplier<String> server, String channel,
			NotificationSource.Listener listener, AtomicInteger denials) {
		this.node = node;
		this.opener = opener;
		this.server = server;
		this.channel = channel;
		this.listener = listener;
		this.denials = denials;
		DaemonThreads.create("redlock-subscribe-" + node, FullHeap.restarting(this::run)).start();
	}

	private void run() {
		try {
			while (this.canceled.getCount() > 0) {
				String current = this.server.get();
				try (DriverConnection connection = this.opener.get()) {
					new Session().maintain(connection, current);
				}
				catch (RuntimeException | OutOfMemoryError ex) {
					// At the thread limit, Jedis cannot start the thread that reads.
					awaitCancellation(reportFailure(ex));
				}
			}
		}
		catch (InterruptedException _) {
			Thread.currentThread().interrupt();
		}
	}

	private boolean awaitCancellation(long millis) throws InterruptedException {
		return this.canceled.await(millis, TimeUnit.MILLISECONDS);
	}

	/** Log a failure and return the delay before the next connection attempt. */
	private long reportFailure(Throwable error) {
		int denied = (ServerError.of(error) == ServerError.NOPERM) ? this.denials.incrementAndGet() : 0;
		logger.atLevel((denied == 1) ? Level.WARN : Level.DEBUG)
			.log("Cannot subscribe to notifications on Redis node {}; waiters poll instead: {}", this.node,
					NestedExceptionUtils.getMostSpecificCause(error).getMessage());
		return Math.min((denied + 1) * RETRY_MILLIS, MAX_RETRY_MILLIS);
	}

	@Override
	public void cancel() {
		this.canceled.countDown();
	}

	/** Listens on one connection and monitors whether that connection is alive. */
	private final class Session implements DriverConnection.Listener {

		private final AtomicInteger missedHeartbeats = new AtomicInteger();

		private volatile boolean confirmed;

		private volatile @Nullable RuntimeException failure;

		private void maintain(DriverConnection connection, String server) throws InterruptedException {
			connection.listen(NotificationSubscription.this.channel, this);
			while (!awaitCancellation(HEARTBEAT_MILLIS) && server.equals(NotificationSubscription.this.server.get())) {
				if (this.failure != null) {
					throw this.failure;
				}
				if (this.missedHeartbeats.incrementAndGet() > MAX_MISSED_HEARTBEATS) {
					throw new DataAccessResourceFailureException("The subscription does not respond");
				}
				// Subscribe again as a heartbeat. The server confirms every SUBSCRIBE
				// command, and the confirmation shows that the connection is alive.
				connection.resubscribe(NotificationSubscription.this.channel);
			}
		}

		@Override
		public void onSubscribed() {
			// Notify the listener when the server first confirms the subscription. Notify
			// it again if a confirmation arrives that no heartbeat has requested, because
			// that means that the driver has reconnected.
			if (this.missedHeartbeats.getAndSet(0) == 0 || !this.confirmed) {
				this.confirmed = true;
				NotificationSubscription.this.denials.set(0);
				NotificationSubscription.this.listener.onSubscribed();
			}
		}

		@Override
		public void onMessage(byte[] body) {
			ScriptLockNode.deliver(new String(body, StandardCharsets.UTF_8), NotificationSubscription.this.listener);
		}

		@Override
		public void onFailure(RuntimeException error) {
			this.failure = error;
		}

	}

}
