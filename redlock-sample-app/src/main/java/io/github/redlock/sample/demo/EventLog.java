/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;

import io.github.redlock.event.LeaderElectedEvent;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.LockReleaseFailedEvent;
import io.github.redlock.event.NodeDownEvent;
import io.github.redlock.event.NodeUpEvent;
import io.github.redlock.event.QuorumLostEvent;
import io.github.redlock.event.QuorumRegainedEvent;

import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.stereotype.Component;

/**
 * Collects the library's events and the demo's messages for the event log on the demo
 * page. The log ignores the events that occur for each call, such as a failed
 * acquisition, because one sale would push all other entries out of view. The result of
 * the sale counts those failures instead.
 * <p>
 * This class is thread-safe and does not block callers. Entries are buffered until
 * {@link #flush} writes them to the database.
 */
@Component
@ConditionalOnDemo
class EventLog {

	private static final int MAX_BUFFERED = 1000;

	private final Queue<Entry> buffer = new LinkedBlockingQueue<>(MAX_BUFFERED);

	void add(Level level, String text) {
		this.buffer.offer(new Entry(System.currentTimeMillis(), level, text));
	}

	/**
	 * Write the buffered entries to the database.
	 */
	void flush(DemoRepository repository, String instance) {
		for (Entry entry = this.buffer.poll(); entry != null; entry = this.buffer.poll()) {
			repository.addEvent(entry.at(), instance, entry.level(), entry.text());
		}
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
	void on(LeaderElectedEvent event) {
		add(Level.INFO, "Elected as the leader");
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

	/** {@link BuyerSimulator} reports the lost locks of a sale, with their cause. */
	private static boolean isTicketPurchase(List<String> resources) {
		return resources.get(0).startsWith("show:" + Sale.SHOW_PREFIX);
	}

	private static String text(List<String> resources) {
		return String.join(", ", resources);
	}

	private static String messageOf(Throwable error) {
		Throwable cause = NestedExceptionUtils.getMostSpecificCause(error);
		String message = cause.getMessage();
		return (message != null) ? message : cause.getClass().getSimpleName();
	}

	private record Entry(long at, Level level, String text) {
	}

	/**
	 * A stored entry.
	 *
	 * @param id the ID in the database
	 * @param at the timestamp in milliseconds since the epoch
	 * @param instance the name of the instance that logged the event
	 * @param level the severity
	 * @param text the message
	 */
	record Event(long id, long at, String instance, Level level, String text) {
	}

	/**
	 * The severity of an entry, which determines its color on the page.
	 */
	enum Level {

		INFO, SUCCESS, WARNING, ERROR

	}

}
