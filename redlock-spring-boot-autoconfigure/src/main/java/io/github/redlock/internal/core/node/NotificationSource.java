/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.node;

import io.github.redlock.internal.core.concurrent.TimeSource;

/**
 * A {@link LockNode} that can notify waiters when it is their turn. Notifications do not
 * have to be delivered reliably, because waiters also retry periodically.
 */
public interface NotificationSource {

	/**
	 * Subscribe to the notifications for the waiters of one client. This method does not
	 * block.
	 * @param subscriber the client id used in each {@link Ticket}
	 * @param listener called on any thread; must not block
	 * @return an object that can be used to cancel the subscription
	 */
	TimeSource.Cancellable subscribe(String subscriber, Listener listener);

	/** Receives the notifications of one node. */
	interface Listener {

		/**
		 * Called when a waiter should try again.
		 * @param ticket the ticket number of the waiter
		 * @param index a free permit index, or 0 if none is suggested
		 */
		void onNotification(long ticket, int index);

		/**
		 * Called when the subscription is established or restored. Earlier notifications
		 * may have been missed.
		 */
		void onSubscribed();

	}

}
