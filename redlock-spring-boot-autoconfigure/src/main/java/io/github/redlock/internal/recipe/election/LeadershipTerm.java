/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.recipe.election;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.lock.LockState;

/**
 * The time for which one candidate is the leader. A term confirms its lock frequently, so
 * that missing keys are detected quickly. It ends when the remaining validity falls to
 * the revocation margin, like the renew deadline of a Kubernetes leader election. A term
 * that has ended never becomes active again, even if its lock is extended. Thread-safe.
 */
final class LeadershipTerm {

	/** Leaves time to reconnect to a restarted server within one second. */
	private static final long MAX_INTERVAL_NANOS = Duration.ofMillis(400).toNanos();

	private static final long MIN_INTERVAL_NANOS = Duration.ofMillis(1).toNanos();

	private final LockState lock;

	private final Duration margin;

	private final TimeSource time;

	private final CompletableFuture<End> end = new CompletableFuture<>();

	LeadershipTerm(LockState lock, Duration margin, TimeSource time) {
		this.lock = lock;
		this.margin = margin;
		this.time = time;
	}

	/**
	 * Start confirming the lock.
	 * @param onEnd a non-blocking action that runs when this term ends
	 */
	void start(Consumer<End> onEnd) {
		CompletionStage<End> ended = this.end;
		ended.thenAccept(onEnd);
		this.lock.whenEnded(() -> end(End.LOST));
		scheduleConfirmation();
	}

	private void scheduleConfirmation() {
		long interval = Math.max(nanosLeft() / 2, MIN_INTERVAL_NANOS);
		this.time.schedule(Math.min(interval, MAX_INTERVAL_NANOS), () -> {
			if (isActive()) {
				this.lock.renewNow();
				scheduleConfirmation();
			}
		});
	}

	private long nanosLeft() {
		return this.lock.remainingValidity().minus(this.margin).toNanos();
	}

	/** Return whether this term continues. The result does not depend on a timer. */
	boolean isActive() {
		if (nanosLeft() <= 0) {
			end(this.lock.isValid() ? End.NOT_RENEWED : End.LOST);
		}
		return !this.end.isDone();
	}

	/** End this term, unless it has already ended. */
	void end(End reason) {
		this.end.complete(reason);
	}

	/** Stop renewing the lock, and let its keys expire. */
	void abandonLock() {
		this.lock.abandon();
	}

	/** Wait uninterruptibly until this term has ended. */
	End awaitEnd() {
		return this.end.join();
	}

	/** Why a term has ended. */
	enum End {

		STOPPED("the election was stopped"),

		RESIGNED("the leader resigned"),

		FAILED("'onElected' failed"),

		LOST("the lock was lost or released"),

		NOT_RENEWED("no quorum of nodes renewed the lock in time");

		final String description;

		End(String description) {
			this.description = description;
		}

		/** Return whether the application has asked for the term to end. */
		boolean isPlanned() {
			return this == STOPPED || this == RESIGNED;
		}

	}

}
