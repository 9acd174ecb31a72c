/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.function.BooleanSupplier;

import io.github.redlock.RedlockListener;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockExtendedEvent;
import io.github.redlock.event.LockReleasedEvent;
import io.github.redlock.event.RedlockEvent;
import io.github.redlock.internal.core.event.EventDispatcher;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.ApplicationEventPublisher;

/**
 * Republishes Redlock events as Spring application events. Events of successful lock
 * operations are frequent, so they are published only if {@code redlock.lock-events} is
 * enabled.
 * <p>
 * Each node set has its own publisher, which holds no Java lock while it publishes an
 * event. A slow {@code @EventListener} therefore delays only later events of the same
 * set.
 * <p>
 * Until the application listeners are registered, up to {@value #BUFFER_SIZE} events are
 * buffered for each node set. If the buffer is full, further events are dropped, except
 * for lock losses and leadership changes.
 */
final class RedlockEventPublisher implements RedlockListener {

	static final int BUFFER_SIZE = 1000;

	private static final Logger logger = LoggerFactory.getLogger(RedlockEventPublisher.class);

	private static final Set<Class<?>> LOCK_EVENTS = Set.of(LockAcquiredEvent.class, LockExtendedEvent.class,
			LockReleasedEvent.class);

	private final ApplicationEventPublisher publisher;

	private final boolean lockEvents;

	/**
	 * Whether the application listeners have been registered. The publishers of all node
	 * sets share this flag.
	 */
	private final BooleanSupplier started;

	private final Deque<Object> buffer = new ArrayDeque<>();

	private boolean overflowLogged;

	/** Whether a thread is currently publishing an event. */
	private boolean publishing;

	RedlockEventPublisher(ApplicationEventPublisher publisher, boolean lockEvents, BooleanSupplier started) {
		this.publisher = publisher;
		this.lockEvents = lockEvents;
		this.started = started;
	}

	@Override
	public boolean supportsEventType(Class<? extends RedlockEvent> eventType) {
		return this.lockEvents || !LOCK_EVENTS.contains(eventType);
	}

	@Override
	public void onEvent(RedlockEvent event) {
		synchronized (this) {
			if (this.buffer.size() < BUFFER_SIZE || !EventDispatcher.isDroppable(event.getClass())) {
				this.buffer.add(event);
			}
			else if (!this.overflowLogged) {
				this.overflowLogged = true;
				logger.warn("Dropping Redlock events because {} events are already waiting to be published",
						BUFFER_SIZE);
			}
		}
		flush();
	}

	/**
	 * Publish the buffered events in order, unless another thread is already doing so.
	 */
	void flush() {
		for (Object event = take(); event != null; event = take()) {
			try {
				this.publisher.publishEvent(event);
			}
			catch (Throwable ex) {
				logger.warn("An application listener failed to handle {}; locks are not affected",
						event.getClass().getSimpleName(), ex);
			}
			finally {
				finishPublishing();
			}
		}
	}

	private synchronized @Nullable Object take() {
		if (!this.started.getAsBoolean() || this.publishing) {
			return null;
		}
		Object event = this.buffer.poll();
		this.publishing = event != null;
		return event;
	}

	private synchronized void finishPublishing() {
		this.publishing = false;
	}

}
