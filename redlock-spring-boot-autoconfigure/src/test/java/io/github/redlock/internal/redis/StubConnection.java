/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.List;
import java.util.function.Supplier;

import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Wait;
import io.github.redlock.internal.redis.script.Invocation;

/** A connection without a server. A test overrides the commands that it needs. */
public class StubConnection extends DriverConnection {

	public StubConnection() {
		this(() -> {
		});
	}

	StubConnection(Runnable onClose) {
		super(() -> {
		}, onClose);
	}

	@Override
	public boolean canSendAhead() {
		return false;
	}

	@Override
	public Object info() {
		return List.of();
	}

	@Override
	public Supplier<List<?>> send(List<Invocation> batch, Wait wait) {
		throw new UnsupportedOperationException();
	}

	@Override
	public Object query(String command, String... arguments) {
		throw new UnsupportedOperationException();
	}

	@Override
	public void listen(String channel, Listener listener) {
		throw new UnsupportedOperationException();
	}

	@Override
	public void resubscribe(String channel) {
		throw new UnsupportedOperationException();
	}

}
