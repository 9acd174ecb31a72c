package io.github.redlock.core;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.github.redlock.RedlockListener;
import io.github.redlock.RedlockObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies listeners and observers. Each listener receives its events in order on the
 * callback executor, so a blocked listener delays neither a lock nor another listener.
 * Observers only record measurements and are called directly.
 * <p>
 * Thread-safe. May be called while holding the monitor of a lock.
 */
final class EventDispatcher {

	/** The number of undelivered events per listener above which only losses are kept. */
	static final int CAPACITY = 10_000;

	private static final Logger logger = LoggerFactory.getLogger(EventDispatcher.class);

	private final Map<EventKind, List<Recipient>> recipients = new EnumMap<>(EventKind.class);

	private final List<RedlockObserver> observers;

	private final AtomicBoolean warned = new AtomicBoolean();

	EventDispatcher(List<RedlockListener> listeners, Executor executor, List<RedlockObserver> observers) {
		this.observers = observers;
		for (RedlockListener listener : listeners) {
			Recipient recipient = new Recipient(listener, executor);
			for (EventKind kind : EventKind.heardBy(listener)) {
				this.recipients.computeIfAbsent(kind, (first) -> new ArrayList<>()).add(recipient);
			}
		}
	}

	void fire(EventKind kind, Consumer<RedlockListener> event) {
		List<Recipient> interested = this.recipients.get(kind);
		if (interested != null) {
			interested.forEach((recipient) -> recipient.submit(kind, event));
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

	private static final class Recipient {

		private final RedlockListener listener;

		private final Executor executor;

		/** Completes when the most recently submitted event has been delivered. */
		private CompletionStage<?> last = CompletableFuture.completedFuture(true);

		private int pending;

		private long dropped;

		private Recipient(RedlockListener listener, Executor executor) {
			this.listener = listener;
			this.executor = executor;
		}

		private synchronized void submit(EventKind kind, Consumer<RedlockListener> event) {
			if (this.pending < CAPACITY || kind == EventKind.LOST) {
				this.pending++;
				this.last = this.last.thenRunAsync(() -> deliver(event), this.executor);
			}
			else if (++this.dropped == 1) {
				logger.warn(
						"Listener {} is {} events behind. New events other than lock losses are dropped until it catches up."
								+ " Move slow work to another thread",
						name(), CAPACITY);
			}
		}

		private void deliver(Consumer<RedlockListener> event) {
			try {
				event.accept(this.listener);
			}
			catch (Throwable ex) {
				logger.warn("Listener {} failed; the lock is not affected", name(), ex);
			}
			synchronized (this) {
				if (--this.pending == 0 && this.dropped > 0) {
					logger.info("Listener {} has caught up; {} events were dropped", name(), this.dropped);
					this.dropped = 0;
				}
			}
		}

		private String name() {
			return this.listener.getClass().getName();
		}

	}

}
