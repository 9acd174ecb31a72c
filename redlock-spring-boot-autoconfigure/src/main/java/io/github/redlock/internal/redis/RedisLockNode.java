/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.internal.core.concurrent.SystemTimeSource;
import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.core.node.Inspectable;
import io.github.redlock.internal.core.node.MembershipStore;
import io.github.redlock.internal.core.node.NotificationSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.internal.redis.replica.ReplicaRequirement;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.ScriptCall;
import io.github.redlock.internal.redis.topology.ClusterConnector;
import io.github.redlock.internal.redis.topology.NodeConnector;
import io.github.redlock.internal.redis.topology.SentinelConnector;
import org.jspecify.annotations.Nullable;

/** A node backed by a Redis server, a Sentinel-managed master or a Redis Cluster. */
final class RedisLockNode extends ScriptLockNode implements MembershipStore, NotificationSource {

	private final NodeConnector connector;

	private final Supplier<DriverConnection> subscriptions;

	private final AtomicInteger deniedSubscriptions = new AtomicInteger();

	private final AtomicInteger generation = new AtomicInteger();

	private volatile @Nullable Cancellable subscription;

	private final List<Runnable> progressListeners = new CopyOnWriteArrayList<>();

	private final List<Runnable> restartListeners = new CopyOnWriteArrayList<>();

	private final Dispatcher dispatcher;

	private final Function<Duration, Optional<Pause>> pause;

	private final NodeInspector inspector;

	private final ServerCheck check;

	private final Duration maxDelay;

	private final String address;

	RedisLockNode(NodeConnector connector, NodeSettings settings, LockKeys keys, ServerCheck check,
			Duration replicaTimeout) {
		super(connector.node(), keys);
		this.connector = connector;
		// The connect timeout applies to the socket and again to the handshake. The
		// replica timeout applies to the preceding batch and again to the request's own.
		this.maxDelay = Collections.max(List.of(connector.connectTimeout(), replicaTimeout)).multipliedBy(2);
		LongSupplier clock = SystemTimeSource::systemNanoTime;
		Function<String, ReplicaRequirement> replicas = (server) -> new ReplicaRequirement(server,
				settings.waitForReplicas(), replicaTimeout, clock, this.generation::incrementAndGet);
		Runnable onProgress = () -> this.progressListeners.forEach(Runnable::run);
		Runnable onRestart = () -> this.restartListeners.forEach(Runnable::run);
		String name = settings.name();
		if (settings.topology() == Topology.CLUSTER) {
			ClusterConnector cluster = new ClusterConnector(connector);
			ClusterDispatcher shards = new ClusterDispatcher(cluster, keys, check, replicas, clock, onProgress,
					onRestart);
			this.dispatcher = shards;
			this.pause = shards::restartPause;
			this.subscriptions = cluster::openForSubscription;
		}
		else {
			SentinelConnector sentinel = new SentinelConnector(connector);
			boolean direct = settings.topology() == Topology.DIRECT;
			Supplier<DriverConnection> scripts = direct ? connector::openForScripts : sentinel::openForScripts;
			RestartPause restarts = new RestartPause(name, check.policy(), clock, onRestart);
			DataMarker marker = new DataMarker(keys::markerKey);
			this.pause = restarts::current;
			this.dispatcher = new ServerConnections(
					name, replicas.apply(name), (required) -> ServerSession.open(name, scripts, check,
							settings.topology(), required, restarts, marker),
					clock, DispatcherListener.watchingForRestart(onProgress));
			this.subscriptions = direct ? connector::openForSubscription : sentinel::openForSubscription;
		}
		this.inspector = new NodeInspector(this, this.dispatcher, this.maxDelay.plus(connector.readTimeout()));
		this.check = check;
		this.address = settings.address();
	}

	@Override
	void send(ScriptCall call) {
		this.dispatcher.send(call);
	}

	@Override
	public void linger() {
		this.dispatcher.linger();
	}

	@Override
	public Cancellable subscribe(String subscriber, Listener listener) {
		Cancellable started = new NotificationSubscription(name(), this.subscriptions,
				() -> this.check.identities().runId(name()), this.keys.channel(subscriber), listener,
				this.deniedSubscriptions);
		this.subscription = started;
		return started;
	}

	@Override
	public void afterFullHeap() {
		this.dispatcher.afterFullHeap();
	}

	@Override
	public boolean isDelayed() {
		return this.dispatcher.isDelayed();
	}

	@Override
	public boolean isSharded() {
		return this.dispatcher instanceof ClusterDispatcher;
	}

	@Override
	public void onProgress(Runnable listener) {
		this.progressListeners.add(listener);
	}

	@Override
	public void onRestart(Runnable listener) {
		this.restartListeners.add(listener);
	}

	@Override
	public Optional<String> server() {
		return this.check.identities().server(name());
	}

	@Override
	public String address() {
		return this.address;
	}

	@Override
	public List<String> warnings() {
		return Stream.concat(this.check.identities().warnings(name()).stream(), this.dispatcher.warnings().stream())
			.toList();
	}

	@Override
	public int generation() {
		return this.generation.get();
	}

	@Override
	public boolean mayLoseKeys() {
		return this.check.identities().mayLoseKeys(name());
	}

	@Override
	public Optional<Pause> restartPause(Duration ttl) {
		return this.pause.apply(ttl);
	}

	Dispatcher dispatcher() {
		return this.dispatcher;
	}

	@Override
	public Duration maxDelay() {
		return this.maxDelay;
	}

	@Override
	public Inspectable inspector() {
		return this.inspector;
	}

	void closeConnection() {
		this.dispatcher.disconnectWhenIdle();
	}

	@Override
	public void close() {
		Optional.ofNullable(this.subscription).ifPresent(Cancellable::cancel);
		this.dispatcher.close(this.connector.readTimeout());
	}

}
