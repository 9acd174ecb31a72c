/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.event;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.github.redlock.RedlockListener;
import io.github.redlock.event.LeaderElectedEvent;
import io.github.redlock.event.LeaderRevokedEvent;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockExtendedEvent;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.LockNotAcquiredEvent;
import io.github.redlock.event.LockReleaseFailedEvent;
import io.github.redlock.event.LockReleasedEvent;
import io.github.redlock.event.NodeDownEvent;
import io.github.redlock.event.NodeErrorEvent;
import io.github.redlock.event.NodeListConflictEvent;
import io.github.redlock.event.NodeUpEvent;
import io.github.redlock.event.QuorumLostEvent;
import io.github.redlock.event.QuorumRegainedEvent;
import io.github.redlock.event.RedlockEvent;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import io.github.redlock.internal.core.concurrent.Relay;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Notifies listeners and observers. Each listener receives its events in order on the
 * callback executor, so a blocked listener delays neither lock operations nor other
 * listeners. Observers only record measurements and are called directly, except on the
 * {@link Relay}.
 * <p>
 * This class is thread-safe and may be called while holding the monitor of a lock handle.
 */
public final class EventDispatcher {

	/**
	 * The maximum number of undelivered events per listener. Once a listener reaches this
	 * limit, new events are dropped if they are {@linkplain #isDroppable droppable}.
	 */
	static final int CAPACITY = 10_000;

	/**
	 * All event types. They are listed explicitly because a native image may lack the
	 * reflection metadata for the subclasses of a sealed type.
	 */
	static final List<Class<?>> EVENT_TYPES = List.of(LockAcquiredEvent.class, LockNotAcquiredEvent.class,
			LockExtendedEvent.class, LockLostEvent.class, LockReleasedEvent.class, LockReleaseFailedEvent.class,
			NodeErrorEvent.class, NodeDownEvent.class, NodeUpEvent.class, QuorumLostEvent.class,
			QuorumRegainedEvent.class, NodeListConflictEvent.class, LeaderElectedEvent.class, LeaderRevokedEvent.class);

	private static final Set<Class<?>> NEVER_DROPPED = Set.of(LockLostEvent.class, LeaderElectedEvent.class,
			LeaderRevokedEvent.class);

	private static final Logger logger = BackgroundLogger.of(EventDispatcher.class);

	private final Map<Class<?>, List<Recipient>> recipients = new HashMap<>();

	private final String nodeSet;

	private final List<RedlockObserver> observers;

	private final AtomicBoolean warned = new AtomicBoolean();

	public EventDispatcher(String nodeSet, List<RedlockListener> listeners, Executor executor,
			List<RedlockObserver> observers) {
		this.nodeSet = nodeSet;
		this.observers = observers;
		for (RedlockListener listener : listeners) {
			Recipient recipient = new Recipient(listener, executor);
			for (Class<?> type : EVENT_TYPES) {
				if (listener.supportsEventType(type.asSubclass(RedlockEvent.class))) {
					this.recipients.computeIfAbsent(type, (_) -> new ArrayList<>()).add(recipient);
				}
			}
		}
	}

	/**
	 * Queue an event for the listeners that support its type.
	 * @param factory the function that creates the event from the name of the node set.
	 * The function is called at most once, on a callback thread.
	 */
	public <E extends RedlockEvent> void fire(Class<E> type, Function<String, E> factory) {
		List<Recipient> interested = this.recipients.get(type);
		if (interested != null) {
			LazyEvent event = new LazyEvent(() -> factory.apply(this.nodeSet));
			interested.forEach((recipient) -> recipient.submit(event, isDroppable(type)));
		}
	}

	/** Repeat what a full heap may have interrupted. This is always harmless. */
	public void afterFullHeap() {
		this.recipients.values().forEach((each) -> each.forEach(Recipient::schedule));
	}

	public boolean hasListener(Class<? extends RedlockEvent> type) {
		return this.recipients.containsKey(type);
	}

	public boolean isObserved() {
		return !this.observers.isEmpty();
	}

	/** Return whether an event of the given type may be dropped if a queue is full. */
	public static boolean isDroppable(Class<?> type) {
		return !NEVER_DROPPED.contains(type);
	}

	/**
	 * Call the observers. An exception from an observer affects neither the lock nor the
	 * other observers.
	 */
	public void observe(Consumer<RedlockObserver> observation) {
		if (isObserved() && Relay.isCurrentThread()) {
			Relay.defer(() -> observe(observation));
			return;
		}
		for (RedlockObserver observer : this.observers) {
			try {
				observation.accept(observer);
			}
			catch (RuntimeException | Error ex) {
				if (this.warned.compareAndSet(false, true)) {
					logger.warn(
							"Failed to record lock metrics; locks are not affected. Further failures are not logged",
							ex);
				}
			}
		}
	}

	/**
	 * Creates an event only when it is first delivered, because creating one can be
	 * expensive, for example if it includes a stack trace.
	 */
	private static final class LazyEvent {

		private final Supplier<RedlockEvent> factory;

		private @Nullable RedlockEvent event;

		private LazyEvent(Supplier<RedlockEvent> factory) {
			this.factory = factory;
		}

		private synchronized RedlockEvent get() {
			if (this.event == null) {
				this.event = this.factory.get();
			}
			return this.event;
		}

	}

	private static final class Recipient {

		private final RedlockListener listener;

		private final Executor executor;

		private final Queue<LazyEvent> queue = new ConcurrentLinkedQueue<>();

		/** Whether the executor has the task that delivers the oldest event. */
		private final AtomicBoolean scheduled = new AtomicBoolean();

		// The counters need no monitor, because a custom executor can deliver events on
		// virtual threads, which must not queue ahead of an I/O thread.

		private final AtomicInteger pending = new AtomicInteger();

		private final AtomicLong dropped = new AtomicLong();

		private Recipient(RedlockListener listener, Executor executor) {
			this.listener = listener;
			this.executor = executor;
		}

		private synchronized void submit(LazyEvent event, boolean droppable) {
			if (this.pending.get() < CAPACITY || !droppable) {
				this.queue.add(event);
				this.pending.incrementAndGet();
				schedule();
			}
			else if (this.dropped.incrementAndGet() == 1) {
				logger.warn(
						"Listener {} is {} events behind. New events other than lock losses and leadership changes are dropped until it catches up."
								+ " Move slow work to another thread",
						name(), CAPACITY);
			}
		}

		private void schedule() {
			if (!this.queue.isEmpty() && this.scheduled.compareAndSet(false, true)) {
				try {
					this.executor.execute(this::deliverOldest);
				}
				catch (RuntimeException | Error _) {
					// The lock must not be affected. The next event tries again.
					this.scheduled.set(false);
				}
			}
		}

		private void deliverOldest() {
			try {
				LazyEvent oldest = this.queue.poll();
				if (oldest != null) {
					deliver(oldest);
				}
			}
			finally {
				this.scheduled.set(false);
				schedule();
			}
		}

		private void deliver(LazyEvent event) {
			int remaining;
			try {
				this.listener.onEvent(event.get());
			}
			catch (Throwable ex) {
				logger.warn("Listener {} failed; the lock is not affected", name(), ex);
			}
			finally {
				remaining = this.pending.decrementAndGet();
			}
			long missed = (remaining == 0) ? this.dropped.getAndSet(0) : 0;
			if (missed > 0) {
				logger.info("Listener {} has caught up; {} events were dropped", name(), missed);
			}
		}

		private String name() {
			return this.listener.getClass().getName();
		}

	}

}
