/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.internal.core.concurrent.CoalescingTimer;
import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.quorum.ManagedNode;
import io.github.redlock.internal.core.quorum.NodeGroup;

/**
 * Prevents lock attempts from overloading the nodes. A node is busy if
 * {@value #MAX_PENDING_REQUESTS} acquisition requests from this client are waiting for
 * its response. While too many nodes are busy to form a quorum, new attempts wait here in
 * FIFO order. Extensions and releases therefore never wait behind a long backlog of
 * attempts, regardless of the number of callers. Extensions and releases do not count
 * toward the limit, so a burst of them delays an attempt but does not make it fail.
 * <p>
 * {@linkplain LockRequest#isLarge() Large} requests have their own queue and their own
 * count, so they never keep a small request waiting here. Each request counts by its
 * {@linkplain LockRequest#weight() weight}.
 * <p>
 * The limit applies to pending requests rather than to attempts. Every request ends with
 * a response or a timeout, even if its attempt is abandoned, so the count cannot leak.
 * <p>
 * Thread-safe.
 */
public final class AdmissionControl {

	/**
	 * The number of pending requests at which a node counts as busy. A node typically
	 * processes this many requests in a few tens of milliseconds.
	 */
	static final int MAX_PENDING_REQUESTS = 1000;

	static final long POLL_INTERVAL_NANOS = Duration.ofMillis(1).toNanos();

	/**
	 * The number of command timeouts for which a large request waits. A few hundred such
	 * calls take a healthy node several seconds.
	 */
	private static final int TIMEOUTS_OF_LARGE = 5;

	private final NodeGroup nodes;

	private final Lane small;

	private final Lane large;

	public AdmissionControl(NodeGroup nodes) {
		this.nodes = nodes;
		this.small = new Lane(false, nodes.time);
		this.large = new Lane(true, nodes.time);
	}

	/** Return the queue for an attempt to lock the given resources. */
	public Lane laneFor(List<String> resources) {
		return LockRequest.isLarge(resources) ? this.large : this.small;
	}

	/** The attempts of either the small requests or the large ones. */
	public final class Lane {

		private final boolean forLarge;

		private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

		private final CoalescingTimer timer;

		/**
		 * Whether a caller is about to send a large request, which is not counted yet. A
		 * few dozen such callers together would fill the backlog of each node.
		 */
		private final AtomicBoolean sending = new AtomicBoolean();

		private Lane(boolean forLarge, TimeSource time) {
			this.forLarge = forLarge;
			this.timer = new CoalescingTimer(time::scheduleForWaiter, this::admitWaiting);
		}

		/** Return for how long an attempt may stay here after its wait time. */
		public long patienceNanos() {
			return Nanos.of(AdmissionControl.this.nodes.commandTimeout.limit())
					* (this.forLarge ? TIMEOUTS_OF_LARGE : 1);
		}

		/**
		 * Run an attempt if it can be sent immediately, and return whether it has run.
		 */
		public boolean tryRun(Runnable attempt) {
			if (this.forLarge && !this.sending.compareAndSet(false, true)) {
				return false;
			}
			try {
				boolean open = this.waiting.isEmpty() && isQuorumReady();
				if (open) {
					attempt.run();
				}
				return open;
			}
			finally {
				if (this.forLarge) {
					this.sending.set(false);
				}
			}
		}

		/**
		 * Queue an attempt until the nodes have capacity for it.
		 */
		public void add(Runnable attempt) {
			this.waiting.add(attempt);
			this.timer.set(POLL_INTERVAL_NANOS);
		}

		/**
		 * Return whether a quorum of nodes has capacity for another attempt. Also return
		 * {@code true} if too few nodes are available to form a quorum, so that the
		 * attempt fails quickly instead of waiting.
		 */
		private boolean isQuorumReady() {
			int available = 0;
			int ready = 0;
			for (ManagedNode member : AdmissionControl.this.nodes.members) {
				if (member.health.isAvailable()) {
					available++;
					ready += (member.pendingAttempts(this.forLarge) < MAX_PENDING_REQUESTS) ? 1 : 0;
				}
			}
			return ready >= AdmissionControl.this.nodes.quorum.size
					|| available < AdmissionControl.this.nodes.quorum.size;
		}

		/**
		 * Send as many queued attempts as the nodes have capacity for.
		 */
		private void admitWaiting() {
			try {
				for (int i = 0; i < MAX_PENDING_REQUESTS && isQuorumReady(); i++) {
					Runnable next = this.waiting.poll();
					if (next == null) {
						break;
					}
					next.run();
				}
			}
			finally {
				if (!this.waiting.isEmpty()) {
					this.timer.set(POLL_INTERVAL_NANOS);
				}
			}
		}

	}

}
