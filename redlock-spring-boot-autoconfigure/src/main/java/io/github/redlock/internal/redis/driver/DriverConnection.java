/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.redis.script.Invocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A connection to one server. Each connection is used either for scripts or for a
 * subscription. A connection that has failed is discarded.
 * <p>
 * Each connection is one socket that only the library uses. No reply may come from a
 * later socket, because its server has not been checked, and a {@code WAIT} command there
 * would not cover the earlier writes.
 */
public abstract class DriverConnection implements AutoCloseable {

	private static final Logger logger = BackgroundLogger.of(DriverConnection.class);

	private final Runnable disconnect;

	private final Runnable onClose;

	private volatile @Nullable Watcher watcher;

	private volatile @Nullable BooleanSupplier replaced;

	protected DriverConnection(Runnable disconnect, Runnable onClose) {
		this.disconnect = disconnect;
		this.onClose = onClose;
	}

	/**
	 * Send scripts in order. Only one thread at a time may call this method.
	 * @param wait the command to send after the scripts, or {@code null}
	 * @return a function that waits for one reply per command, with each error reply
	 * represented by an exception. These functions must be called in order
	 */
	public abstract Supplier<List<?>> send(List<Invocation> batch, @Nullable Wait wait);

	/**
	 * Return whether {@link #send} may be called while another thread waits for the
	 * replies to earlier scripts. This method does not block.
	 */
	public boolean canSendAhead() {
		return !isStale();
	}

	/** Return the limit for {@link #send}, or {@code null} if that never blocks. */
	public @Nullable WriteTimeout writeTimeout() {
		return null;
	}

	/**
	 * Run the {@code INFO} command and return the lines of its output, or return the
	 * exception if the command fails.
	 */
	public abstract Object info();

	/** Run a command whose reply consists of nested lists, and wait for the reply. */
	public abstract @Nullable Object query(String command, String... arguments);

	/**
	 * Return whether the connection must be replaced before the next batch, for example
	 * because it is closed or its server is no longer the master.
	 */
	public boolean isStale() {
		Watcher current = this.watcher;
		BooleanSupplier replacement = this.replaced;
		return (current != null && current.isOutdated()) || (replacement != null && replacement.getAsBoolean());
	}

	/**
	 * Become stale after a {@linkplain ConnectionSource#watchReplacement replacement}.
	 */
	public void staleAfter(BooleanSupplier replacement) {
		this.replaced = replacement;
	}

	/**
	 * Let a watcher decide when this connection becomes {@linkplain #isStale() stale}. A
	 * connection has at most one watcher, which the code that has looked up its server
	 * sets before the first batch.
	 */
	public void watchWith(Watcher watcher) {
		this.watcher = watcher;
	}

	/**
	 * Subscribe to a channel. The listener is notified when the server confirms the
	 * subscription.
	 */
	public abstract void listen(String channel, Listener listener);

	/**
	 * Subscribe to the same channel again. The server then sends another confirmation to
	 * the listener.
	 */
	public abstract void resubscribe(String channel);

	@Override
	public void close() {
		Optional.ofNullable(this.watcher).ifPresent(Watcher::stop);
		try {
			this.disconnect.run();
		}
		catch (RuntimeException ex) {
			logger.debug("Failed to close a Redis connection", ex);
		}
		this.onClose.run();
	}

	/** Receives the events of a subscription on a driver thread. */
	public interface Listener {

		/** Called for each confirmation, also for that of a repeated subscription. */
		void onSubscribed();

		void onMessage(byte[] body);

		void onFailure(RuntimeException error);

	}

	/** Detects that a connection may lead to the wrong server, as after a failover. */
	@FunctionalInterface
	public interface Watcher {

		/** Return whether the server must be looked up or checked again. */
		boolean isOutdated();

		/** Stop watching, because the connection is being closed. */
		default void stop() {
		}

	}

}
