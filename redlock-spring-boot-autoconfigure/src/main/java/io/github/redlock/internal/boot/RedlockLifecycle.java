/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

import io.github.redlock.LockHandle;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.RedlockSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Delays shutdown until all held locks are released, for at most
 * {@code spring.lifecycle.timeout-per-shutdown-phase}. This bean is stopped after web
 * servers, schedulers and message listeners, because those components may call locked
 * methods. It is stopped before the Redis connection factories, which are in lifecycle
 * phase 0. Callers that are still waiting for a lock do not delay shutdown; they fail
 * when the client or its {@linkplain SharedConnectionLifecycle shared connection} is
 * closed.
 * <p>
 * If the context is stopped or paused instead of closed, this bean does not wait, and
 * held locks are still renewed. The exception is a lock that uses a shared Lettuce
 * factory, which Spring stops in both cases. That lock is lost when its validity ends. In
 * a stopped context, the Redis connections are closed as soon as they are idle, so that a
 * JVM checkpoint (CRaC) can be taken.
 */
public final class RedlockLifecycle implements SmartLifecycle {

	static final int PHASE = 100;

	/**
	 * The maximum number of locks to list in the shutdown log message.
	 */
	private static final int MAX_LOGGED_LOCKS = 10;

	private static final Logger logger = LoggerFactory.getLogger(RedlockLifecycle.class);

	private final ConfigurableApplicationContext context;

	private final RedlockFactory factory;

	private final SharedConnectionLifecycle sharedConnection;

	private volatile boolean running;

	public RedlockLifecycle(ConfigurableApplicationContext context, RedlockFactory factory,
			SharedConnectionLifecycle sharedConnection) {
		this.context = context;
		this.factory = factory;
		this.sharedConnection = sharedConnection;
	}

	@Override
	public void start() {
		this.factory.start();
		this.running = true;
	}

	/**
	 * Mark this bean as stopped only if the context is closing. If the context is merely
	 * being stopped, the bean must stay running, because Spring does not stop an already
	 * stopped bean when the context is closed later. This method asks the context whether
	 * it is closing, because a failing listener can prevent the delivery of a
	 * {@code ContextClosedEvent}.
	 */
	@Override
	public void stop() {
		this.running = !this.context.isClosed();
	}

	@Override
	public void stop(Runnable callback) {
		stop();
		if (this.running) {
			this.factory.sets().forEach(RedlockSet::disconnectWhenIdle);
			callback.run();
			return;
		}
		this.sharedConnection.dependOnFactory();
		Collection<DefaultRedlock> redlocks = this.factory.allClients();
		logHeld(redlocks.stream().flatMap((redlock) -> redlock.held().stream()).toList());
		CompletableFuture<?>[] released = redlocks.stream()
			.map((redlock) -> redlock.active().whenReleased().toCompletableFuture())
			.toArray(CompletableFuture<?>[]::new);
		CompletionStage<Void> all = CompletableFuture.allOf(released);
		all.whenComplete((_, _) -> callback.run());
	}

	private static void logHeld(List<LockHandle> held) {
		if (!held.isEmpty()) {
			String resources = held.stream()
				.limit(MAX_LOGGED_LOCKS)
				.map((lock) -> lock.resources().toString())
				.collect(Collectors.joining(", "));
			logger
				.info("Waiting for the release of {} lock(s) (limited by spring.lifecycle.timeout-per-shutdown-phase): {}{}."
						+ " @PreDestroy methods run only after this wait. To hold a lock for the lifetime of a bean, use a leader"
						+ " election, or release the lock in a SmartLifecycle with phase {}", held.size(), resources,
						(held.size() > MAX_LOGGED_LOCKS) ? ", ..." : "", PHASE + 1);
		}
	}

	/**
	 * Return {@code false}, so that a paused context keeps the library's own connections.
	 */
	@Override
	public boolean isPauseable() {
		return false;
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	@Override
	public int getPhase() {
		return PHASE;
	}

}
