/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.internal.redis.replica.ReplicaRequirement;
import io.github.redlock.internal.redis.script.ScriptCall;
import org.jspecify.annotations.Nullable;

/**
 * The two connections to one server. Inspections have their own connection, so that a
 * slow or failed inspection never delays or fails a lock request. That connection is
 * opened on first use.
 */
final class ServerConnections implements Dispatcher {

	private final ServerDispatcher locks;

	private final Supplier<ServerDispatcher> inspectionFactory;

	private volatile @Nullable ServerDispatcher inspections;

	private boolean closed;

	/**
	 * Create the connections without opening them.
	 * @param opener opens a connection that counts replicas with the given requirement
	 */
	ServerConnections(String name, ReplicaRequirement replicas, Function<ReplicaRequirement, ServerSession> opener,
			LongSupplier clock, DispatcherListener listener) {
		this.locks = new ServerDispatcher(name, replicas, () -> opener.apply(replicas), clock, listener);
		ReplicaRequirement none = new ReplicaRequirement(name, 0, Duration.ZERO, clock, () -> {
		});
		this.inspectionFactory = () -> new ServerDispatcher(name, none, () -> opener.apply(none), clock,
				listener.redirectsOnly());
	}

	@Override
	public void send(ScriptCall call) {
		(call.inspection ? inspectionDispatcher() : this.locks).send(call);
	}

	private synchronized ServerDispatcher inspectionDispatcher() {
		if (this.inspections == null && !this.closed) {
			this.inspections = this.inspectionFactory.get();
		}
		// A closed dispatcher rejects the call.
		return Objects.requireNonNullElse(this.inspections, this.locks);
	}

	private Stream<ServerDispatcher> both() {
		return Stream.concat(Stream.of(this.locks), Stream.ofNullable(this.inspections));
	}

	@Override
	public void linger() {
		this.locks.linger();
	}

	@Override
	public boolean isDelayed() {
		return this.locks.isDelayed();
	}

	@Override
	public List<String> warnings() {
		return this.locks.warnings();
	}

	@Override
	public Optional<String> unawaitedReplicas() {
		return this.locks.unawaitedReplicas();
	}

	@Override
	public CompletableFuture<?> firstProbe() {
		return this.locks.firstProbe();
	}

	@Override
	public void disconnectWhenIdle() {
		both().forEach(ServerDispatcher::disconnectWhenIdle);
	}

	@Override
	public void close(Duration timeout) {
		synchronized (this) {
			this.closed = true;
		}
		both().forEach((dispatcher) -> dispatcher.close(timeout));
	}

}
