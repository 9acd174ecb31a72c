/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.waiting;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Ticket;
import io.github.redlock.internal.core.options.LockSettings;
import io.github.redlock.internal.core.quorum.LockValue;
import org.jspecify.annotations.Nullable;

/**
 * The place of one caller in two queues. In the {@link WaitQueue} of this process, the
 * caller waits for its turn to contact the nodes. In the queues on the nodes, its ticket
 * ranks it among the waiters of all processes. A caller that may not wait starts without
 * either place.
 * <p>
 * All waiting readers are active, and so is one waiter for each permit of a semaphore.
 * Hundreds of them would ask the nodes the same question. Such a waiter therefore
 * {@linkplain #maySkipPoll skips a poll} if the nodes have just rejected an earlier
 * waiter of this process. It still has its own ticket, so it keeps its rank and receives
 * its own notifications. During an outage, no waiter is rejected, so each one polls and
 * sees the outage itself.
 * <p>
 * If one reader polled for all readers of its process, later readers would share its
 * place, and overtake a writer.
 * <p>
 * The nodes cannot announce that a permit has expired, which is how each permit with a
 * minimum hold time ends. Only the first waiter of this process {@linkplain #nextPollAt
 * polls at that time}. Its request makes the nodes notify the waiters whose turn has
 * come.
 * <p>
 * Not thread-safe.
 */
public final class QueuePosition {

	private static final long NO_TICKET = 0;

	/**
	 * How long a caller must have waited before it skips polls. Shorter waits cost
	 * little, and their entries should expire soon after a crash.
	 */
	private static final long LONG_WAIT_NANOS = Duration.ofSeconds(1).toNanos();

	/**
	 * For how long after each attempt such a caller may skip polls. A poll also renews
	 * the caller's entries on the nodes, so these must last that much longer.
	 */
	private static final long SKIP_NANOS = Duration.ofSeconds(3).toNanos();

	/**
	 * Limits the pause of a large waiter to about five seconds, because a lost
	 * notification or a crash blocks its queue for a multiple of that pause.
	 */
	private static final int MAX_LARGE_LOAD = 5000;

	private final WaitQueues queues;

	private final WaitQueue.Waiter waiter;

	private final List<String> resources;

	private final LockSettings settings;

	private @Nullable WaitQueue queue;

	private long ticket = NO_TICKET;

	/** The time from which the caller must poll to keep its entries on the nodes. */
	private long skipUntil;

	/**
	 * See {@link #pollingLoad()}. The value is fixed at each attempt, because a longer
	 * pause would outlast the entry that the attempt has requested.
	 */
	private int largeLoad;

	public QueuePosition(WaitQueues queues, WaitQueue.Waiter waiter, List<String> resources, LockSettings settings) {
		this.queues = queues;
		this.waiter = waiter;
		this.resources = resources;
		this.settings = settings;
	}

	/** Take a ticket and join the local queue, unless the caller may not wait. */
	public void join() {
		if (this.settings.mayWait()) {
			takeTicket();
			do {
				this.queue = this.queues.findOrCreate(this.resources);
			}
			while (!this.queue.join(this.waiter));
		}
	}

	/** Return whether it is the caller's turn to contact the nodes. */
	public boolean isActive() {
		return this.queue == null || this.queue.isActive(this.waiter);
	}

	/** Return whether the caller is a reader that can use a {@link SharedLockValue}. */
	public boolean sharesLockValue() {
		return this.settings.isRead() && this.settings.autoExtend() && this.settings.mayWait();
	}

	/** Join the active readers, of which only the first one asks the nodes. */
	public void followReaders() {
		Objects.requireNonNull(this.queue).addReader(this.waiter, this.settings.ttl());
	}

	/**
	 * Return whether an earlier reader is still asking the nodes for this caller.
	 */
	public boolean isFollowing() {
		return Objects.requireNonNull(this.queue).isFollowing(this.waiter);
	}

	/** Return a permit index that this process has just released, or 0. */
	public int pollFreedIndex() {
		return (this.queue != null) ? this.queue.pollFreedIndex() : 0;
	}

	public boolean hasTicket() {
		return this.ticket != NO_TICKET;
	}

	public void takeTicket() {
		this.ticket = this.queues.nextTicket();
	}

	/** Return the ticket to send to the nodes, if any, and receive its notifications. */
	public @Nullable Ticket registerTicket(Backoff backoff, long now) {
		if (!hasTicket()) {
			return null;
		}
		long skip = (this.settings.maxHolders() > 1 && now - backoff.startedAt() >= LONG_WAIT_NANOS) ? SKIP_NANOS : 0;
		this.skipUntil = now + skip;
		if (LockRequest.isLarge(this.resources)) {
			this.largeLoad = Math.min(MAX_LARGE_LOAD, this.queues.registerLarge(this.ticket,
					LockRequest.work(this.resources) / LockRequest.MAX_SMALL_WORK));
		}
		return this.queues.register(this.ticket, this.waiter, backoff.entryLifetime(pollingLoad()).plusNanos(skip));
	}

	/**
	 * Return the number of waiters that share the client's limit on polls per second. If
	 * the caller's request is large, each large request counts as many small ones.
	 * Otherwise, the polls of 100 callers with 1,000 resources each would take a whole
	 * CPU core, and delay the caller whose turn has come.
	 */
	public int pollingLoad() {
		return Math.max(this.queues.countPolling(), this.largeLoad);
	}

	/**
	 * Record that the nodes have rejected and queued the caller.
	 * @param hadTurn whether it was the caller's turn on any node
	 * @param nanosUntilFree the time until the keys that block the caller expire, or zero
	 */
	public void recordRejection(boolean hadTurn, long nanosUntilFree, long now) {
		if (this.queue == null || this.settings.maxHolders() == 1) {
			return;
		}
		if (sharesExpiry() && nanosUntilFree > 0) {
			this.queue.rejections.recordExpiry(now + Backoff.pauseUntilExpiry(nanosUntilFree));
		}
		if (hadTurn && this.settings.isSemaphore()) {
			// The caller may only have lost the race for an index, which says nothing
			// about later waiters. Its node keeps it only briefly, so it must poll.
			this.skipUntil = now;
		}
		else {
			this.queue.rejections.record(this.ticket, now);
		}
	}

	/** Return whether the first waiter of this process watches the expiry for all. */
	public boolean sharesExpiry() {
		return this.queue != null && this.settings.isSemaphore();
	}

	/**
	 * Return the end of a pause, which is early if the caller is the first waiter and a
	 * permit expires before then.
	 * @param attemptedAt the start of the caller's last attempt, which has already seen
	 * any earlier expiry
	 */
	public long nextPollAt(long dueAt, long attemptedAt) {
		if (this.queue == null || !sharesExpiry() || !this.queue.isFirst(this.waiter)) {
			return dueAt;
		}
		long expiry = this.queue.rejections.nextExpiry().orElse(dueAt);
		return (expiry - attemptedAt > 0 && expiry - dueAt < 0) ? expiry : dueAt;
	}

	/**
	 * Return whether a poll is unnecessary: the caller's entries on the nodes need no
	 * renewal yet, and whatever has just blocked an earlier waiter blocks it too.
	 */
	public boolean maySkipPoll(long now) {
		return hasTicket() && this.skipUntil - now > 0 && this.queue != null && !this.queue.isFirst(this.waiter)
				&& this.queue.rejections.isBehindRejected(this.ticket, now);
	}

	/**
	 * Shorten the pause after a skipped poll. Pauses grow with the number of waiters, and
	 * could otherwise outlast the entries of the last attempt.
	 */
	public long limitPause(long pauseNanos, long now) {
		return Math.min(pauseNanos, this.skipUntil - now);
	}

	public void dropTicket() {
		this.queues.unregister(this.ticket);
		this.ticket = NO_TICKET;
		this.largeLoad = 0;
	}

	/** Leave the local queue without the lock. */
	public void leave() {
		if (this.queue != null) {
			this.queue.leave(this.waiter, null);
		}
	}

	/**
	 * Leave the local queue as the holder of a lock value. If the lock is in demand, the
	 * next waiter expects a {@link Handoff} instead of contacting the nodes.
	 * @param contended whether the caller has had to wait
	 */
	public void leaveAsHolder(LockValue lockValue, boolean contended) {
		dropTicket();
		if (this.queue != null) {
			boolean expectHandoff = lockValue.handoffs() == 0 && this.settings.autoExtend()
					&& (contended || this.queue.hasInactiveWaiters());
			this.queue.leave(this.waiter, expectHandoff ? lockValue : null);
		}
	}

}
