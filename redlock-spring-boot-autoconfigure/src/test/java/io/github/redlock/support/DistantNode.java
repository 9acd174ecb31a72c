/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.node.LockMessage;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.NotificationSource;
import io.github.redlock.internal.core.node.VoteCallback;

/** Delays the messages between one client and a node. */
public record DistantNode(FakeLockNode node, TimeSource time,
		long oneWayNanos) implements LockNode, NotificationSource {

	private void travel(Runnable arrival) {
		this.time.schedule(this.oneWayNanos, arrival);
	}

	@Override
	public String name() {
		return this.node.name();
	}

	@Override
	public boolean isDelayed() {
		return this.node.isDelayed();
	}

	@Override
	public Duration maxDelay() {
		return this.node.maxDelay();
	}

	@Override
	public void send(LockMessage message, VoteCallback callback) {
		travel(() -> this.node.send(message, (vote) -> travel(() -> callback.accept(vote))));
	}

	@Override
	public TimeSource.Cancellable subscribe(String client, Listener listener) {
		Listener delayed = new Listener() {

			@Override
			public void onNotification(long ticket, int index) {
				travel(() -> listener.onNotification(ticket, index));
			}

			@Override
			public void onSubscribed() {
				travel(listener::onSubscribed);
			}

		};
		// Opening the subscription takes two round trips, and subscribing takes a
		// third.
		CompletableFuture<TimeSource.Cancellable> subscription = new CompletableFuture<>();
		this.time.schedule(5 * this.oneWayNanos, () -> subscription.complete(this.node.subscribe(client, delayed)));
		return () -> subscription.thenAccept(TimeSource.Cancellable::cancel);
	}

	@Override
	public void close() {
	}

}
