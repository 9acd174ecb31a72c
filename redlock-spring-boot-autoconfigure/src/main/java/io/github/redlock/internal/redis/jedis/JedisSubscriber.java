/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.jedis;

import java.util.function.Consumer;

import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.script.LockKeys;
import redis.clients.jedis.BinaryJedisPubSub;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisException;

import org.springframework.data.redis.connection.DefaultMessage;

/**
 * A Jedis subscriber that sends no commands once its subscription has ended. If the
 * subscriber sent a command at that point, Jedis would either reopen the socket without
 * authenticating or write to a connection that has been returned to the pool.
 */
final class JedisSubscriber extends BinaryJedisPubSub {

	private final Object nativeConnection;

	private final DriverConnection.Listener listener;

	private boolean writable;

	private boolean confirmed;

	private boolean stopped;

	JedisSubscriber(Object nativeConnection, DriverConnection.Listener listener) {
		this.nativeConnection = nativeConnection;
		this.listener = listener;
	}

	void read(String channel) {
		try {
			if (this.nativeConnection instanceof Jedis jedis) {
				jedis.subscribe(this, LockKeys.bytes(channel));
			}
			else {
				((UnifiedJedis) this.nativeConnection).subscribe(this, LockKeys.bytes(channel));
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

	synchronized void write(Consumer<JedisSubscriber> command) {
		if (this.writable) {
			command.accept(this);
		}
	}

	synchronized void stop() {
		try {
			if (this.nativeConnection instanceof Jedis jedis) {
				jedis.disconnect();
			}
			else {
				write(JedisSubscriber::unsubscribe);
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
