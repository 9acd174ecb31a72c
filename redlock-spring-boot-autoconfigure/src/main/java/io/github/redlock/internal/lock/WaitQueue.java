package io.github.redlock.internal.lock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.concurrent.TimeSource;
import io.github.redlock.internal.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.quorum.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The callers in this process that wait for the same resources, in order of arrival. Only
 * the <em>active</em> waiters contact the nodes: the leading ones that could hold the
 * lock together. That is one exclusive waiter, consecutive readers, or as many permit
 * waiters as there are permits.
 * <p>
 * While a local lease can still be handed off, it takes the place of one active waiter.
 * The receiver of a {@link Handoff} therefore usually sends no request at all.
 * <p>
 * Thread-safe. Waiters are called outside the monitor.
 */
final class WaitQueue {

	/**
	 * A permit is offered to several waiters, because a waiter with an attempt in flight
	 * cannot accept it.
	 */
	private static final int MAX_HANDOFF_CANDIDATES = 8;

	private static final int MAX_FREED_INDEXES = 64;

	private final TimeSource time;

	private final Consumer<WaitQueue> onEmpty;

	@GuardedBy("this")
	private final Set<Waiter> active = new LinkedHashSet<>(2);

	@GuardedBy("this")
	private final Set<Waiter> inactive = new LinkedHashSet<>(2);

	/**
	 * The leases that are expected to be handed off, each with a timer that limits the
	 * wait for it.
	 */
	@GuardedBy("this")
	private final Map<Lease, Cancellable> leases = new LinkedHashMap<>(2);

	/** The permit indexes that this process has released, most recent first. */
	@GuardedBy("this")
	private final Deque<Integer> freedIndexes = new ArrayDeque<>(0);

	@GuardedBy("this")
	private boolean removed;

	WaitQueue(TimeSource time, Consumer<WaitQueue> onEmpty) {
		this.time = time;
		this.onEmpty = onEmpty;
	}

	/**
	 * Add a waiter at the end.
	 * @return {@code false} if this queue has been removed and the waiter needs a new one
	 */
	synchronized boolean join(Waiter waiter) {
		if (!this.removed) {
			(this.inactive.isEmpty() && canActivate(waiter) ? this.active : this.inactive).add(waiter);
		}
		return !this.removed;
	}

	synchronized boolean isActive(Waiter waiter) {
		return this.active.contains(waiter);
	}

	synchronized boolean hasWaiters() {
		return !this.active.isEmpty() || hasInactiveWaiters();
	}

	synchronized boolean hasInactiveWaiters() {
		return !this.inactive.isEmpty();
	}

	/** Return a permit index that is probably free, or 0. */
	synchronized int pollFreedIndex() {
		return Objects.requireNonNullElse(this.freedIndexes.poll(), 0);
	}

	/**
	 * Remove a waiter and activate its successors.
	 * @param won a lease that the waiter has won and is likely to hand off, if any
	 */
	void leave(Waiter waiter, @Nullable Lease won) {
		List<Waiter> activated;
		synchronized (this) {
			this.active.remove(waiter);
			this.inactive.remove(waiter);
			if (won != null && Handoff.isAllowed(won, this.time.nanoTime())) {
				this.leases.put(won,
						this.time.scheduleForWaiter(Handoff.MAX_NANOS, () -> forget(won).forEach(Waiter::wake)));
			}
			activated = activateSuccessors();
		}
		activated.forEach(Waiter::wake);
	}

	/**
	 * Resume the waiters after a local holder has released or lost a lease. After an
	 * exclusive lock, the first waiter sends its attempt on this thread, directly after
	 * the release. For other locks, waiters that were already active wait for a
	 * notification from the nodes.
	 */
	void released(Lease lease) {
		List<Waiter> next = forget(lease);
		synchronized (this) {
			if (lease.request().index() > 0 && this.freedIndexes.size() < MAX_FREED_INDEXES) {
				this.freedIndexes.push(lease.request().index());
			}
			next = lease.request().isExclusive() ? List.copyOf(this.active) : next;
		}
		for (int i = 0; i < next.size(); i++) {
			next.get(i).retry(i == 0);
		}
	}

	/** Stop expecting a handoff, and return the waiters that this activates. */
	private synchronized List<Waiter> forget(Lease lease) {
		Cancellable timer = this.leases.remove(lease);
		if (timer != null) {
			timer.cancel();
		}
		return activateSuccessors();
	}

	/** Offer a lease to the leading waiters, and return whether one has taken it. */
	boolean handOff(Handoff handoff) {
		int permits = handoff.settings().permits();
		List<Waiter> candidates;
		synchronized (this) {
			boolean expected = this.leases.containsKey(handoff.votes().lease)
					&& (this.active.isEmpty() || this.active.iterator().next().permits() == permits);
			candidates = Stream
				.concat(this.inactive.stream().limit(expected ? 1 : 0),
						this.active.stream().limit(MAX_HANDOFF_CANDIDATES))
				.toList();
		}
		return candidates.stream().anyMatch((waiter) -> waiter.takeOver(handoff));
	}

	@GuardedBy("this")
	private boolean canActivate(Waiter waiter) {
		int permits = waiter.permits();
		boolean awaitsHandoff = !this.leases.isEmpty()
				&& this.leases.keySet().iterator().next().request().permits() == permits;
		return this.active.size() + (awaitsHandoff ? this.leases.size() : 0) < permits
				&& (this.active.isEmpty() || this.active.iterator().next().permits() == permits);
	}

	@GuardedBy("this")
	private List<Waiter> activateSuccessors() {
		List<Waiter> activated = new ArrayList<>();
		for (Iterator<Waiter> waiters = this.inactive.iterator(); waiters.hasNext();) {
			Waiter next = waiters.next();
			if (!canActivate(next)) {
				break;
			}
			waiters.remove();
			this.active.add(next);
			activated.add(next);
		}
		if (this.active.isEmpty() && this.leases.isEmpty()) {
			this.onEmpty.accept(this);
			this.removed = true;
		}
		return activated;
	}

	/** An acquisition that waits for its turn. */
	interface Waiter {

		int permits();

		/** Have the waiter check its state on its own thread or on the timer. */
		void wake();

		/**
		 * Have the waiter make an attempt, because the resources may be free.
		 * @param onThisThread whether to send the attempt before returning
		 */
		void retry(boolean onThisThread);

		/**
		 * Process a notification from a node. Does not block.
		 * @param index a free permit index, or 0
		 */
		void onNotification(int node, int index);

		/** Take the lease over if possible, and return whether the waiter did. */
		boolean takeOver(Handoff handoff);

	}

}
