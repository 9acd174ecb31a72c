package io.github.redlock.redis;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

import io.github.redlock.internal.concurrent.DaemonThreads;
import io.github.redlock.spi.TimeSource.Cancellable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.data.redis.RedisConnectionFailureException;
import org.springframework.data.redis.connection.Message;

/**
 * Receives release notifications from one node through the driver's pub/sub API. While
 * there are listeners, a background thread keeps the subscribed channels up to date and
 * reconnects after a failure. Notifications are best effort, because waiters also poll.
 * <p>
 * Thread-safe. Callers never wait for I/O.
 */
final class ReleaseSubscription implements AutoCloseable {

	private static final long HEARTBEAT_MILLIS = 1000;

	private static final int MAX_MISSED_HEARTBEATS = 3;

	private static final long RETRY_MILLIS = 500;

	private static final long MAX_RETRY_MILLIS = 30_000;

	private static final Logger logger = LoggerFactory.getLogger(ReleaseSubscription.class);

	private final NodeConnector connector;

	/**
	 * A channel without messages. It keeps the driver in subscriber mode while other
	 * channels come and go, and subscribing to it again serves as a heartbeat.
	 */
	private final String heartbeatChannel;

	private final Map<String, List<Runnable>> listeners = new ConcurrentHashMap<>();

	private final Semaphore wakeUp = new Semaphore(0);

	private final CountDownLatch closed = new CountDownLatch(1);

	/** The current or last failed session, or {@code null} if no thread is running. */
	private volatile @Nullable Session session;

	private volatile boolean broken;

	private int denials;

	ReleaseSubscription(NodeConnector connector, String heartbeatChannel) {
		this.connector = connector;
		this.heartbeatChannel = heartbeatChannel;
	}

	/** Add a listener. It is also called whenever a notification may have been missed. */
	synchronized Cancellable add(String channel, Runnable listener) {
		this.listeners.computeIfAbsent(channel, (key) -> new CopyOnWriteArrayList<>()).add(listener);
		this.wakeUp.release();
		if (this.session == null) {
			this.session = new Session();
			DaemonThreads.create("redlock-subscribe-" + this.connector.node(), this::run).start();
		}
		return () -> remove(channel, listener);
	}

	private synchronized void remove(String channel, Runnable listener) {
		this.listeners.computeIfPresent(channel, (key, all) -> (all.remove(listener) && all.isEmpty()) ? null : all);
		this.wakeUp.release();
	}

	boolean isListeningTo(String channel) {
		Session current = this.session;
		return current != null && current.failure == null && current.confirmed.contains(channel);
	}

	boolean isListening() {
		return this.session != null;
	}

	/** Return whether the last attempt to subscribe failed. */
	boolean isBroken() {
		return this.broken;
	}

	private boolean isNeeded() {
		return !this.listeners.isEmpty() && this.closed.getCount() > 0;
	}

	private synchronized @Nullable Session nextSession() {
		this.session = isNeeded() ? new Session() : null;
		return this.session;
	}

	private void run() {
		try {
			for (Session next = this.session; next != null; next = nextSession()) {
				try (DriverConnection connection = this.connector.openForSubscription()) {
					next.maintain(connection);
				}
				catch (RuntimeException ex) {
					next.onFailure(ex);
					backOff(ex);
				}
			}
		}
		catch (InterruptedException ex) {
			this.session = null;
			Thread.currentThread().interrupt();
		}
	}

	private void backOff(RuntimeException error) throws InterruptedException {
		this.broken = true;
		boolean denied = ServerTrouble.of(error) == ServerTrouble.NOPERM;
		logger.atLevel((denied && this.denials++ == 0) ? Level.WARN : Level.DEBUG)
			.log("Cannot subscribe to release notifications on Redis node {}; waiters poll instead: {}",
					this.connector.node(), NestedExceptionUtils.getMostSpecificCause(error).getMessage());
		this.closed.await(denied ? Math.min(this.denials * RETRY_MILLIS, MAX_RETRY_MILLIS) : RETRY_MILLIS,
				TimeUnit.MILLISECONDS);
	}

	@Override
	public void close() {
		this.closed.countDown();
		this.wakeUp.release();
	}

	/** The state of one connection. */
	private final class Session implements DriverConnection.Listener {

		private Set<String> requested = Set.of();

		private final Set<String> confirmed = ConcurrentHashMap.newKeySet();

		private final AtomicInteger missedHeartbeats = new AtomicInteger();

		private volatile @Nullable RuntimeException failure;

		private void maintain(DriverConnection connection) throws InterruptedException {
			String heartbeat = ReleaseSubscription.this.heartbeatChannel;
			connection.listen(heartbeat, this);
			while (isNeeded()) {
				if (!ReleaseSubscription.this.wakeUp.tryAcquire(HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS)) {
					if (this.missedHeartbeats.incrementAndGet() > MAX_MISSED_HEARTBEATS) {
						throw new RedisConnectionFailureException("The subscription does not respond");
					}
					connection.subscribe(List.of(heartbeat));
				}
				ReleaseSubscription.this.wakeUp.drainPermits();
				if (this.failure != null) {
					throw this.failure;
				}
				if (this.confirmed.contains(heartbeat)) {
					updateChannels(connection);
				}
			}
		}

		private void updateChannels(DriverConnection connection) {
			Set<String> wanted = new HashSet<>(ReleaseSubscription.this.listeners.keySet());
			List<String> added = wanted.stream().filter(Predicate.not(this.requested::contains)).toList();
			List<String> removed = this.requested.stream().filter(Predicate.not(wanted::contains)).toList();
			this.requested = wanted;
			if (!added.isEmpty()) {
				connection.subscribe(added);
			}
			if (!removed.isEmpty()) {
				connection.unsubscribe(removed);
			}
		}

		@Override
		public void onChannelSubscribed(byte[] channel, long count) {
			this.missedHeartbeats.set(0);
			ReleaseSubscription.this.broken = false;
			if (this.confirmed.add(text(channel)) && this.confirmed.size() == 1) {
				ReleaseSubscription.this.wakeUp.release();
			}
			notifyListeners(channel);
		}

		@Override
		public void onChannelUnsubscribed(byte[] channel, long count) {
			this.confirmed.remove(text(channel));
		}

		@Override
		public void onMessage(Message message, byte @Nullable [] pattern) {
			notifyListeners(message.getChannel());
		}

		@Override
		public void onFailure(RuntimeException error) {
			this.failure = error;
			ReleaseSubscription.this.wakeUp.release();
		}

		private void notifyListeners(byte[] channel) {
			ReleaseSubscription.this.listeners.getOrDefault(text(channel), List.of()).forEach(Runnable::run);
		}

		private static String text(byte[] channel) {
			return new String(channel, StandardCharsets.UTF_8);
		}

	}

}
