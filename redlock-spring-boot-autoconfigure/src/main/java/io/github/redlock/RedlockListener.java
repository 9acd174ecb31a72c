/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import io.github.redlock.event.RedlockEvent;

/**
 * Receives {@link RedlockEvent events} about locks and nodes, for example to raise an
 * alert. Declare a listener as a bean, or register it with the builder.
 * <pre class="code">
 * &#64;Bean
 * RedlockListener lossAlert(Alerts alerts) {
 *     return (event) -&gt; {
 *         if (event instanceof LockLostEvent lost) {
 *             alerts.send("Lost " + lost.resources());
 *         }
 *     };
 * }
 * </pre>
 * <p>
 * In a Spring application, an {@code @EventListener} method can receive the same events.
 * <p>
 * A listener receives the events of one {@link Redlock} sequentially and in order, on a
 * callback thread. A listener may block without delaying locks or other listeners. A
 * listener that is registered with several {@link Redlock} instances must be thread-safe.
 * Exceptions thrown by a listener are logged and otherwise ignored.
 * <p>
 * While 10,000 events are queued for a listener, further events are dropped and a warning
 * is logged. Lock losses and leadership changes are never dropped.
 *
 * @since 1.0.0
 */
@FunctionalInterface
public interface RedlockListener {

	/**
	 * Handle an event.
	 * @param event the event
	 */
	void onEvent(RedlockEvent event);

	/**
	 * Determine whether this listener receives events of the given type. This method is
	 * called once for each event type when the {@link Redlock} is built. Events that no
	 * listener supports are not created.
	 * @param eventType a concrete event type
	 * @return {@code true} by default
	 */
	default boolean supportsEventType(Class<? extends RedlockEvent> eventType) {
		return true;
	}

}
