/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;

import io.github.redlock.RedlockStatus.FailureReason;
import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.internal.core.node.Vote;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the unanswered requests of one node and fails those that exceed the command
 * timeout.
 * <p>
 * The timeout is meant to detect a slow node rather than delays in this process. It
 * therefore excludes the time that a request waits for the connection, for replicas, or
 * behind earlier requests that the node is answering. It also excludes process pauses,
 * such as garbage collection: a periodic timer checks the requests, and time stops
 * counting while that timer is overdue. A pause of any length therefore uses up at most
 * one timer interval of the timeout.
 * <p>
 * Thread-safe. Votes are delivered without holding this object's monitor.
 */
public final class RequestTimeouts {

	private static final int TICKS_PER_EXPECTED_RESPONSE = 4;

	/**
	 * The maximum number of requests that one timer run fails. The limit keeps a large
	 * backlog from delaying lock renewals, which use the same timer thread.
	 */
	private static final int MAX_FAILURES_PER_TICK = 100;

	private final TimeSource time;

	private final long timeoutNanos;

	private final long expectedNanos;

	private final LockNode node;

	private final long maxDelayNanos;

	/**
	 * The requests from the oldest unanswered one onward. Later ones may be settled. An
	 * {@code ArrayDeque} would lose all of them if it had no memory to grow.
	 */
	private final Queue<Request> unanswered = new ConcurrentLinkedQueue<>();

	private @Nullable Cancellable timer;

	private boolean ticking;

	private long nextTickAt;

	private long pausedNanos;

	/**
	 * The last time at which the node was delayed or started to send requests again,
	 * according to {@link #clock()}.
	 */
	private long progressAt;

	/** The last time at which the node answered its oldest request. */
	private long answeredAt;

	RequestTimeouts(LockNode node, TimeSource time, CommandTimeout timeout) {
		this.time = time;
		this.timeoutNanos = Nanos.of(timeout.limit());
		this.expectedNanos = Nanos.of(timeout.expected());
		this.node = node;
		this.maxDelayNanos = Nanos.of(node.maxDelay());
		this.progressAt = time.nanoTime();
		this.answeredAt = this.progressAt;
		node.onProgress(this::recordProgress);
	}

	/** Return the monotonic time, excluding pauses of this process. */
	private synchronized long clock() {
		long now = this.time.nanoTime();
		return ((this.ticking && now - this.nextTickAt > 0) ? this.nextTickAt : now) - this.pausedNanos;
	}

	private synchronized void recordProgress() {
		this.progressAt = clock();
	}

	synchronized void add(Request request) {
		request.sentAt = clock();
		this.unanswered.add(request);
		if (!this.ticking) {
			scheduleTick();
		}
	}

	/** Deliver the response or the timeout of a request, whichever comes first. */
	@SuppressWarnings("ReferenceEquality") // Identifies one entry of the queue.
	void settle(Request request, Vote vote) {
		synchronized (this) {
			if (request.settled) {
				return;
			}
			request.settled = true;
			if (request == this.unanswered.peek() && !(vote instanceof Vote.Failed failed && failed.isUnanswered())) {
				this.answeredAt = clock();
			}
			while (!this.unanswered.isEmpty() && this.unanswered.element().settled) {
				this.unanswered.remove();
			}
		}
		request.deliver(vote);
	}

	/** Set the timer for the oldest request, instead of any earlier timer. */
	synchronized void scheduleTick() {
		if (this.timer != null) {
			this.timer.cancel();
		}
		long clock = clock();
		long now = this.time.nanoTime();
		this.pausedNanos = now - clock;
		Request oldest = this.unanswered.peek();
		this.ticking = oldest != null;
		if (oldest != null) {
			long delay = Math.max(Math.min(dueAt(oldest) - clock, this.expectedNanos / TICKS_PER_EXPECTED_RESPONSE), 0);
			this.nextTickAt = now + delay;
			this.timer = this.time.schedule(delay, this::tick);
		}
	}

	private void tick() {
		try {
			if (this.node.isDelayed()) {
				recordProgress();
			}
			Request overdue = findOverdue();
			for (int i = 0; i < MAX_FAILURES_PER_TICK && overdue != null; i++) {
				settle(overdue, new Vote.Failed(FailureReason.TIMEOUT, new TimeoutException(
						"no response within " + this.timeoutNanos / 1_000_000 + "ms" + Vote.Failed.TIMEOUT_CAUSES)));
				overdue = findOverdue();
			}
		}
		finally {
			scheduleTick();
		}
	}

	private synchronized @Nullable Request findOverdue() {
		Request oldest = this.unanswered.peek();
		return (oldest != null && clock() - dueAt(oldest) >= 0) ? oldest : null;
	}

	/**
	 * Return whether the node has been silent for longer than its expected response time,
	 * without one of the reasons that the timeout excludes.
	 */
	synchronized boolean isStalled() {
		Request oldest = this.unanswered.peek();
		return oldest != null && clock() - silentSince(oldest) >= this.expectedNanos;
	}

	private long dueAt(Request request) {
		return silentSince(request) + this.timeoutNanos;
	}

	private long silentSince(Request request) {
		long start = request.sentAt + Math.max(this.answeredAt - request.sentAt, 0);
		long delay = Math.clamp(this.progressAt - start, 0, this.maxDelayNanos);
		return start + delay;
	}

	/** A request that awaits its response. */
	abstract static class Request {

		private long sentAt;

		private volatile boolean settled;

		/** Return whether the request has been answered or has timed out. */
		boolean isSettled() {
			return this.settled;
		}

		abstract void deliver(Vote vote);

	}

}
