/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.LockNotAcquiredEvent;
import io.github.redlock.event.LockReleaseFailedEvent;
import io.github.redlock.event.LockReleasedEvent;
import io.github.redlock.event.NodeDownEvent;
import io.github.redlock.event.NodeUpEvent;
import io.github.redlock.event.QuorumLostEvent;
import io.github.redlock.event.QuorumRegainedEvent;
import org.jspecify.annotations.Nullable;

import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.stereotype.Component;

/**
 * Collects lock events and demo messages for the event log on the demo page. Acquire and
 * release events for individual ticket purchases are omitted, and {@link BuyerSimulator}
 * reports their lost locks.
 * <p>
 * This class is thread-safe and does not block callers. Entries are buffered until
 * {@link #flush} writes them to the database.
 */
@Component
@ConditionalOnDemo
class EventLog {

	private static final int MAX_BUFFERED = 1000;

	private final Queue<Entry> buffer = new ConcurrentLinkedQueue<>();

	private final AtomicInteger count = new AtomicInteger();

	void add(Level level, String text) {
		if (this.count.incrementAndGet() > MAX_BUFFERED) {
			this.count.decrementAndGet();
			return;
		}
		this.buffer.add(new Entry(level, text));
	}

	/**
	 * Write the buffered entries to the database.
	 */
	void flush(DemoRepository repository, String instance) {
		boolean written = false;
		for (Entry entry = next(); entry != null; entry = next()) {
			repository.addEvent(instance, entry.level().name(), entry.text());
			written = true;
		}
		if (written) {
			repository.deleteOldEvents();
		}
	}

	private @Nullable Entry next() {
		Entry entry = this.buffer.poll();
		if (entry != null) {
			this.count.decrementAndGet();
		}
		return entry;
	}

	@EventListener
	void on(NodeDownEvent event) {
		add(Level.ERROR, "Node " + event.node() + " is unavailable: " + messageOf(event.error()));
	}

	@EventListener
	void on(NodeUpEvent event) {
		add(Level.SUCCESS, "Node " + event.node() + " is available again");
	}

	@EventListener
	void on(QuorumLostEvent event) {
		add(Level.ERROR, "Quorum lost: locks cannot be acquired (available nodes: " + event.availableNodes()
				+ ", required: " + event.quorum() + ")");
	}

	@EventListener
	void on(QuorumRegainedEvent event) {
		add(Level.SUCCESS, "Quorum restored: " + event.availableNodes() + " nodes are available");
	}

	@EventListener
	void on(LockAcquiredEvent event) {
		if (!isTicketPurchase(event.resources()) && !event.resources().contains("sales-report")) {
			add(Level.INFO, "Acquired " + text(event.resources()) + ", token " + event.fencingToken().orElse(0));
		}
	}

	@EventListener
	void on(LockReleasedEvent event) {
		if (event.wasValid() && !isTicketPurchase(event.resources())) {
			add(Level.INFO, "Released " + text(event.resources()) + ", token " + event.fencingToken().orElse(0));
		}
	}

	@EventListener
	void on(LockLostEvent event) {
		if (!isTicketPurchase(event.resources())) {
			add(Level.WARNING, "Lost " + text(event.resources()) + ", token " + event.fencingToken().orElse(0));
		}
	}

	@EventListener
	void on(LockReleaseFailedEvent event) {
		add(Level.WARNING, "Release of " + text(event.resources())
				+ " was not confirmed by a quorum; the remaining keys will expire");
	}

	/**
	 * Log acquisition failures other than ordinary contention.
	 */
	@EventListener
	void on(LockNotAcquiredEvent event) {
		if (event.error().getReason() != Reason.HELD) {
			add(Level.WARNING, "Failed to acquire " + text(event.resources()) + ": " + event.error().getReason());
		}
	}

	private static boolean isTicketPurchase(List<String> resources) {
		return resources.contains("show:" + SaleScenario.SHOW);
	}

	private static String text(List<String> resources) {
		return String.join(", ", resources);
	}

	private static String messageOf(Throwable error) {
		Throwable cause = NestedExceptionUtils.getMostSpecificCause(error);
		String message = cause.getMessage();
		return (message != null) ? message : cause.getClass().getSimpleName();
	}

	private record Entry(Level level, String text) {
	}

	/**
	 * The severity of an entry, which determines its color on the page.
	 */
	enum Level {

		INFO, SUCCESS, WARNING, ERROR

	}

}
