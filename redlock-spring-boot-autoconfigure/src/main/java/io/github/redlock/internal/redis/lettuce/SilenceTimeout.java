/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.lettuce;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.protocol.RedisCommand;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;

/**
 * Limits how long a server may stay silent while Lettuce waits for it. Like the socket
 * timeout of Jedis, the limit does not count a name lookup, class loading or a lack of
 * CPU time.
 * <p>
 * Lettuce has one timer for the name lookup, class loading, TLS and all round trips of
 * its handshake. Under a low CPU limit, that timer fails the first locks on healthy
 * servers. A longer timeout is not an alternative, because every hung Sentinel would
 * delay a failover by that time.
 * <p>
 * The limit applies to opening the socket, and then to each command: those of the
 * handshake, the first of which also waits for TLS, and later ones such as {@code INFO}
 * and {@code SUBSCRIBE}. An idle connection waits for nothing, so it never times out. The
 * handler leaves the channel with the first script, because
 * {@link LettuceDriverConnection} has longer timeouts for scripts and {@code WAIT}.
 * <p>
 * Incoming data restarts the wait. It must not end the wait, because a proxy can complete
 * the TLS handshake for a server that hangs.
 * <p>
 * All methods run on the I/O thread of one channel.
 */
final class SilenceTimeout extends ChannelDuplexHandler {

	/**
	 * The number of consecutive timers into which a wait is divided. The I/O thread polls
	 * the socket between them. A single timer, as in Netty's {@code IdleStateHandler},
	 * can expire while that thread is too busy to read a reply that has arrived.
	 */
	private static final int PARTS = 8;

	private final Duration timeout;

	private long reads;

	/**
	 * Whether a command has timed out. Lettuce continues its handshake after the failure
	 * of an optional command, and each later command would otherwise wait again.
	 */
	private boolean timedOut;

	SilenceTimeout(Duration timeout) {
		this.timeout = timeout;
	}

	@Override
	public void connect(ChannelHandlerContext context, SocketAddress remote, SocketAddress local,
			ChannelPromise promise) throws Exception {
		// Replace Netty's single timer, but keep a lower limit that a customizer has set.
		ChannelConfig config = context.channel().config();
		Duration configured = Duration.ofMillis(config.getConnectTimeoutMillis());
		Duration limit = (configured.isZero() || configured.compareTo(this.timeout) > 0) ? this.timeout : configured;
		config.setConnectTimeoutMillis(0);
		super.connect(context, remote, local, promise);
		watch(context, limit, PARTS, promise::isDone,
				() -> promise.tryFailure(new ConnectTimeoutException(describe(limit))));
	}

	@Override
	public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
		// Lettuce writes some commands of its handshake, such as SELECT, as a collection.
		List<?> messages = (message instanceof Collection<?> batch) ? List.copyOf(batch) : List.of(message);
		super.write(context, message, promise);
		for (Object each : messages) {
			if (each instanceof RedisCommand<?, ?, ?> command) {
				if (command.getType() == CommandType.EVAL || command.getType() == CommandType.EVALSHA) {
					context.pipeline().remove(this);
					return;
				}
				watch(context, this.timeout, this.timedOut ? 0 : PARTS, command::isDone, () -> fail(command));
			}
		}
	}

	@Override
	public void channelReadComplete(ChannelHandlerContext context) throws Exception {
		this.reads++;
		super.channelReadComplete(context);
	}

	private void watch(ChannelHandlerContext context, Duration limit, int remainingParts, BooleanSupplier done,
			Runnable onTimeout) {
		if (done.getAsBoolean()) {
			return;
		}
		if (remainingParts == 0) {
			onTimeout.run();
			return;
		}
		long before = this.reads;
		var _ = context.executor()
			.schedule(() -> watch(context, limit, (this.reads == before) ? remainingParts - 1 : PARTS, done, onTimeout),
					limit.toNanos() / PARTS, TimeUnit.NANOSECONDS);
	}

	private void fail(RedisCommand<?, ?, ?> command) {
		this.timedOut = true;
		command.completeExceptionally(new RedisCommandTimeoutException(describe(this.timeout)));
	}

	private static String describe(Duration limit) {
		return "No response within " + limit.toMillis() + "ms";
	}

}
