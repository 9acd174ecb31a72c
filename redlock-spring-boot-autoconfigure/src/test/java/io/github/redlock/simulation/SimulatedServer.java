/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;

import io.github.redlock.internal.redis.ImmediateLockNode;
import io.github.redlock.internal.redis.ScriptedRedis;
import io.github.redlock.internal.redis.script.Invocation;
import io.github.redlock.internal.redis.script.LockKeys;
import io.github.redlock.internal.redis.script.LockScript;
import io.github.redlock.internal.redis.script.QueryCall;

import org.springframework.data.redis.core.script.DigestUtils;

/**
 * A simulated Redis server that has its own clock and can freeze, crash, and restart.
 */
final class SimulatedServer implements ScriptedRedis.Witness {

	private final World world;

	private final Random random;

	private final String name;

	private final ScriptedRedis redis;

	private final List<Link.Connection> connections = new ArrayList<>();

	private final Map<Link.Connection, List<Runnable>> backlog = new LinkedHashMap<>();

	private final Set<String> reorderedValues = new HashSet<>();

	/** The lock values that a forced release may remove. */
	private final Set<String> forced = new HashSet<>();

	private final Map<String, List<Subscriber>> subscribers = new LinkedHashMap<>();

	private long clockMillis = 1_700_000_000_000L;

	private Oracle oracle;

	private long scripts;

	private boolean frozen;

	private boolean down;

	private boolean executingOutOfOrder;

	SimulatedServer(World world, String name, Random random, double rate) {
		this.world = world;
		this.name = name;
		this.random = random;
		this.redis = new ScriptedRedis(() -> this.clockMillis + (long) (world.now() * rate) / 1_000_000);
		this.redis.setWitness(this);
	}

	ScriptedRedis redis() {
		return this.redis;
	}

	long scripts() {
		return this.scripts;
	}

	boolean isDown() {
		return this.down;
	}

	void opened(Link.Connection connection) {
		this.connections.add(connection);
	}

	void closed(Link.Connection connection) {
		this.connections.remove(connection);
	}

	/** Execute a request now, or when the server is no longer frozen. */
	void receive(Link.Connection connection, Runnable execution) {
		if (this.down) {
			return;
		}
		if (this.frozen) {
			this.backlog.computeIfAbsent(connection, (key) -> new ArrayList<>()).add(execution);
		}
		else {
			execution.run();
		}
	}

	/** Execute a duplicate request or a request from a closed connection. */
	void executeOutOfOrder(Runnable execution) {
		this.executingOutOfOrder = true;
		try {
			execution.run();
		}
		finally {
			this.executingOutOfOrder = false;
		}
	}

	/**
	 * Return the lock values whose keys were set by a request that arrived out of order.
	 */
	Set<String> reorderedValues() {
		return this.reorderedValues;
	}

	void freeze(long nanos) {
		if (!this.frozen && !this.down) {
			this.frozen = true;
			this.world.schedule(nanos, this::thaw);
		}
	}

	/**
	 * Unfreeze the server and execute the requests that arrived while it was frozen. The
	 * order of the requests is preserved only within each connection.
	 */
	private void thaw() {
		this.frozen = false;
		List<List<Runnable>> arrived = new ArrayList<>(this.backlog.values());
		this.backlog.clear();
		Collections.shuffle(arrived, this.random);
		arrived.forEach((messages) -> messages.forEach(Runnable::run));
	}

	void crash(boolean keepData, long nanos) {
		if (this.down) {
			return;
		}
		this.down = true;
		this.backlog.clear();
		this.subscribers.clear();
		if (!keepData) {
			this.redis.wipe();
		}
		List.copyOf(this.connections).forEach(Link.Connection::resetByServer);
		this.world.schedule(nanos, () -> {
			this.world.trace(() -> this.name + " is up");
			this.down = false;
			this.redis.scriptFlush();
		});
	}

	/** Run the script with which the actuator endpoint forces a release. */
	void forceRelease(String resource, String value, Duration revokedFor) {
		LockKeys keys = new LockKeys("");
		this.forced.add(value);
		ImmediateLockNode.run(Invocation.withSource(new QueryCall(LockScript.INSPECT,
				List.of(resource, keys.queueKey(resource), keys.revocationKey(resource)), "0",
				DigestUtils.sha1DigestAsHex(value), Long.toString(revokedFor.toMillis()))), this.redis);
	}

	void failFor(RuntimeException error, long nanos) {
		this.redis.setError(error);
		this.world.schedule(nanos, () -> this.redis.setError(null));
	}

	void moveClock(Duration by) {
		this.clockMillis += by.toMillis();
	}

	void setOracle(Oracle oracle) {
		this.oracle = oracle;
	}

	/**
	 * Register a subscriber. The subscriber stays registered until it unsubscribes or the
	 * server crashes.
	 */
	void subscribe(String channel, Subscriber subscriber) {
		if (!this.down) {
			this.subscribers.computeIfAbsent(channel, (key) -> new ArrayList<>()).add(subscriber);
		}
	}

	void unsubscribe(String channel, Subscriber subscriber) {
		this.subscribers.getOrDefault(channel, new ArrayList<>()).remove(subscriber);
	}

	@Override
	public void published(String channel, String message) {
		this.world.trace(() -> this.name + " notifies " + channel + ": " + message);
		List.copyOf(this.subscribers.getOrDefault(channel, List.of())).forEach((each) -> each.onMessage(message));
	}

	@FunctionalInterface
	interface Subscriber {

		void onMessage(String message);

	}

	@Override
	public void ran(String script, byte[][] arguments, Object result) {
		this.scripts++;
		this.world.trace(() -> this.name + " " + script + " "
				+ Arrays.stream(arguments)
					.map((argument) -> new String(argument, StandardCharsets.UTF_8))
					.filter(Predicate.not(SimulatedServer::isInternalKey))
					.toList()
				+ " -> " + describe(result) + (this.executingOutOfOrder ? " (out of order)" : ""));
	}

	static boolean isInternalKey(String key) {
		return key.startsWith("fence:") || key.startsWith("lock-queue:");
	}

	private static Object describe(Object reply) {
		return (reply instanceof List<?> list) ? list.stream().map(SimulatedServer::describe).toList()
				: (reply instanceof byte[] bytes) ? new String(bytes, StandardCharsets.UTF_8) : reply;
	}

	@Override
	public void written(String key, String before, String by, long ttlMillis) {
		if (isInternalKey(key) || key.endsWith("redlock-probe")) {
			return;
		}
		if (before != null && !before.equals(by) && !(by.isEmpty() && this.forced.contains(before))) {
			this.world
				.fail("ownership: " + by + " writes to " + key + " on " + this.name + ", which is held by " + before);
		}
		if (ttlMillis > 0) {
			this.oracle.checkTtl(by, ttlMillis, this.name);
		}
		if (this.executingOutOfOrder && !by.equals(before)) {
			this.reorderedValues.add(by);
		}
	}

	@Override
	public String toString() {
		return this.name;
	}

}
