/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Supplier;

import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.NodeErrors;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.DataAccessException;
import org.springframework.data.redis.connection.RedisClusterConnection;
import org.springframework.data.redis.connection.RedisConnection;

/** A connection of any Spring Data Redis driver, which sends one script at a time. */
public class SpringDataConnection extends DriverConnection {

	private final RedisConnection connection;

	public SpringDataConnection(RedisConnection connection, Runnable onClose) {
		this(connection, connection::close, onClose);
	}

	public SpringDataConnection(RedisConnection connection, Runnable disconnect, Runnable onClose) {
		super(disconnect, onClose);
		this.connection = connection;
	}

	@Override
	public Supplier<List<?>> send(List<Invocation> batch, @Nullable Wait wait) {
		List<@Nullable Object> replies = new ArrayList<>();
		Object reply = null;
		for (Invocation invocation : batch) {
			reply = NodeErrors.endsConnection(reply) ? reply : execute(invocation);
			replies.add(reply);
		}
		if (wait != null) {
			replies.add(new UnsupportedOperationException("The driver may send WAIT on another connection"));
		}
		return () -> replies;
	}

	private @Nullable Object execute(Invocation invocation) {
		try {
			return invocation.execute(this.connection.scriptingCommands());
		}
		catch (DataAccessException ex) {
			return ex;
		}
	}

	@Override
	public Object info() {
		try {
			return Objects.requireNonNullElseGet(this.connection.serverCommands().info(), Properties::new)
				.entrySet()
				.stream()
				.map((field) -> field.getKey() + ":" + field.getValue())
				.toList();
		}
		catch (DataAccessException ex) {
			return ex;
		}
	}

	@Override
	public @Nullable Object query(String command, String... arguments) {
		return this.connection.execute(command, LockKeys.bytes(List.of(arguments)));
	}

	@Override
	public boolean isCluster() {
		return this.connection instanceof RedisClusterConnection;
	}

	@Override
	public boolean repeatsCommands() {
		return true;
	}

	@Override
	public void listen(String channel, Listener listener) {
		this.connection.subscribe(listener, LockKeys.bytes(channel));
	}

	@Override
	public void resubscribe(String channel) {
		Objects.requireNonNull(this.connection.getSubscription()).subscribe(LockKeys.bytes(channel));
	}

}
