package io.github.redlock.core;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.github.redlock.RedlockListener;
import io.github.redlock.RedlockObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells listeners and observers what happens. Each listener has a {@link ListenerQueue}
 * of its own, away from the threads that keep locks alive; an event that no listener does
 * anything with is not queued at all. Observers only measure, and are called at once.
 * <p>
 * Thread-safe. May be called in the monitor of a lock.
 */
final class EventDispatcher {

	private static final Logger logger = LoggerFactory.getLogger(EventDispatcher.class);

	private final Map<EventKind, List<ListenerQueue>> queues = new EnumMap<>(EventKind.class);

	private final List<RedlockObserver> observers;

	private final AtomicBoolean warned = new AtomicBoolean();

	EventDispatcher(List<RedlockListener> listeners, Executor executor, List<RedlockObserver> observers) {
		this.observers = observers;
		for (RedlockListener listener : listeners) {
			ListenerQueue queue = new ListenerQueue(listener, executor);
			for (EventKind kind : EventKind.heardBy(listener)) {
				this.queues.computeIfAbsent(kind, (first) -> new ArrayList<>()).add(queue);
			}
		}
	}

	void fire(EventKind kind, Consumer<RedlockListener> event) {
		List<ListenerQueue> interested = this.queues.get(kind);
		if (interested != null) {
			interested.forEach((queue) -> queue.add(kind.importance(), event));
		}
	}

	boolean isObserved() {
		return !this.observers.isEmpty();
	}

	/**
	 * What an observer throws harms neither a lock nor the other observers.
	 */
	void observe(Consumer<RedlockObserver> observation) {
		for (RedlockObserver observer : this.observers) {
			try {
				observation.accept(observer);
			}
			catch (RuntimeException | Error ex) {
				if (this.warned.compareAndSet(false, true)) {
					logger.warn("An observer failed; no lock is affected. This is said once", ex);
				}
			}
		}
	}

}
