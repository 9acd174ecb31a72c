package io.github.redlock.autoconfigure;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;

import io.github.redlock.RedlockListener;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockExtendedEvent;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.LockReleasedEvent;
import io.github.redlock.event.RedlockEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.ApplicationEventPublisher;

/**
 * Republishes events as Spring application events. Events of successful lock operations
 * are frequent, so they are published only if {@code redlock.lock-events} is enabled.
 * <p>
 * Each node set has its own publisher, and no monitor is held while an event is
 * published. A slow {@code @EventListener} therefore delays only later events of the same
 * set.
 * <p>
 * Until the listeners are registered, {@value #MAX_EARLY} events per set are buffered.
 * Further events are dropped, except for lock losses.
 */
final class RedlockEventPublisher implements RedlockListener {

	static final int MAX_EARLY = 1000;

	private static final Logger logger = LoggerFactory.getLogger(RedlockEventPublisher.class);

	private static final Set<Class<?>> LOCK_EVENTS = Set.of(LockAcquiredEvent.class, LockExtendedEvent.class,
			LockReleasedEvent.class);

	private final ApplicationEventPublisher publisher;

	private final boolean lockEvents;

	/** The publishers of the individual node sets. Guarded by this object. */
	private final List<RedlockEventPublisher> others = new ArrayList<>();

	private final Deque<Object> waiting = new ArrayDeque<>();

	private long dropped;

	private boolean started;

	/** Whether a thread is currently publishing an event. */
	private boolean publishing;

	RedlockEventPublisher(ApplicationEventPublisher publisher, boolean lockEvents) {
		this.publisher = publisher;
		this.lockEvents = lockEvents;
	}

	/**
	 * Create a publisher for one node set that starts together with this publisher.
	 */
	synchronized RedlockEventPublisher forAnotherSet() {
		RedlockEventPublisher other = new RedlockEventPublisher(this.publisher, this.lockEvents);
		other.started = this.started;
		this.others.add(other);
		return other;
	}

	/**
	 * Publish the buffered events and stop buffering. Called once all listeners are
	 * registered.
	 */
	void start() {
		List<RedlockEventPublisher> all = new ArrayList<>();
		synchronized (this) {
			all.add(this);
			all.addAll(this.others);
			this.started = true;
		}
		// Start all sets first, so that a slow listener does not delay the other sets.
		all.forEach(RedlockEventPublisher::markStarted);
		all.forEach(RedlockEventPublisher::publishWaiting);
	}

	private synchronized void markStarted() {
		this.started = true;
		if (this.dropped > 0) {
			logger.warn("Dropped {} Redlock events because the buffer was full during startup", this.dropped);
		}
	}

	@Override
	public boolean supportsEventType(Class<? extends RedlockEvent> eventType) {
		return this.lockEvents || !LOCK_EVENTS.contains(eventType);
	}

	@Override
	public void onEvent(RedlockEvent event) {
		synchronized (this) {
			if (this.waiting.size() < MAX_EARLY || event instanceof LockLostEvent) {
				this.waiting.add(event);
			}
			else {
				this.dropped++;
			}
		}
		publishWaiting();
	}

	/**
	 * Publish the buffered events in order, unless another thread is already doing so.
	 */
	private void publishWaiting() {
		for (Object event = take(); event != null; event = take()) {
			try {
				this.publisher.publishEvent(event);
			}
			catch (Throwable ex) {
				logger.warn("An application listener failed to handle {}; locks are not affected",
						event.getClass().getSimpleName(), ex);
			}
			finally {
				setPublishing(false);
			}
		}
	}

	private synchronized @Nullable Object take() {
		if (!this.started || this.publishing) {
			return null;
		}
		Object event = this.waiting.poll();
		this.publishing = event != null;
		return event;
	}

	private synchronized void setPublishing(boolean publishing) {
		this.publishing = publishing;
	}

}
