/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.util.Objects;
import java.util.function.Consumer;

import io.github.redlock.internal.concurrent.DaemonThreads;
import io.github.redlock.internal.redis.script.LockKeys;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.BinaryJedisPubSub;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisException;

import org.springframework.data.redis.connection.DefaultMessage;
import org.springframework.data.redis.connection.RedisConnection;

/** A connection for a Jedis subscriber. This class is loaded only if Jedis is in use. */
final class JedisSubscription extends DriverConnection {

	private final String node;

	private @Nullable Subscriber subscriber;

	JedisSubscription(String node, RedisConnection connection, Runnable onClose) {
		super(connection, onClose);
		this.node = node;
	}

	@Override
	public void listen(String channel, Listener listener) {
		Subscriber started = new Subscriber(this.connection.getNativeConnection(), listener);
		this.subscriber = started;
		DaemonThreads.create("redlock-notices-" + this.node, () -> {
			started.read(channel);
			super.close();
		}).start();
	}

	@Override
	public void resubscribe(String channel) {
		Objects.requireNonNull(this.subscriber).write((open) -> open.subscribe(LockKeys.bytes(channel)));
	}

	@Override
	public void close() {
		if (this.subscriber != null) {
			this.subscriber.stop();
		}
		else {
			super.close();
		}
	}

	/**
	 * A Jedis subscriber that sends no commands once its subscription has ended. If the
	 * subscriber sent a command at that point, Jedis would either reopen the socket
	 * without authenticating or write to a connection that has been returned to the pool.
	 */
	private static final class Subscriber extends BinaryJedisPubSub {

		private final Object client;

		private final Listener listener;

		private boolean writable;

		private boolean confirmed;

		private boolean stopped;

		private Subscriber(Object client, Listener listener) {
			this.client = client;
			this.listener = listener;
		}

		private void read(String channel) {
			try {
				if (this.client instanceof Jedis jedis) {
					jedis.subscribe(this, LockKeys.bytes(channel));
				}
				else {
					((UnifiedJedis) this.client).subscribe(this, LockKeys.bytes(channel));
				}
			}
			catch (RuntimeException ex) {
				synchronized (this) {
					this.writable = false;
				}
				this.listener.onFailure(ex);
			}
			stop();
		}

		private synchronized void write(Consumer<Subscriber> command) {
			if (this.writable) {
				command.accept(this);
			}
		}

		private synchronized void stop() {
			try {
				if (this.client instanceof Jedis jedis) {
					jedis.disconnect();
				}
				else {
					write(Subscriber::unsubscribe);
				}
			}
			catch (JedisException ex) {
				this.listener.onFailure(ex);
			}
			this.writable = false;
			this.stopped = true;
		}

		@Override
		public void onSubscribe(byte[] channel, int count) {
			if (!this.confirmed) {
				this.confirmed = true;
				synchronized (this) {
					this.writable = true;
					if (this.stopped) {
						stop();
					}
				}
			}
			this.listener.onChannelSubscribed(channel, count);
		}

		@Override
		public void onMessage(byte[] channel, byte[] message) {
			this.listener.onMessage(new DefaultMessage(channel, message), null);
		}

	}

}
