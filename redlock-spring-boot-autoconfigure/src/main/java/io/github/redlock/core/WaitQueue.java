package io.github.redlock.core;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.LockHandle;
import io.github.redlock.spi.TimeSource.Cancellable;
import org.jspecify.annotations.Nullable;

/**
 * The callers of this process that wait for the same resources: first come, first served.
 * Only the first waiter asks the nodes. It asks as soon as the resources may be free: a
 * holder of this process has released them, or the deciding node tells of a release by
 * another client. Such a notice may be lost, so the waiter also polls.
 * <p>
 * Where other clients wait too, this process yields to them for a moment after each
 * release of its own. Without that they would never get the lock.
 * <p>
 * Thread-safe. Calls no waiter in its monitor.
 */
final class WaitQueue {

	static final long MAX_YIELD_NANOS = Duration.ofMillis(50).toNanos();

	private static final long MIN_YIELD_NANOS = Duration.ofMillis(1).toNanos();

	/**
	 * Other clients need a round trip to hear of a release, one to ask the deciding node,
	 * one for the other nodes, and one to spare.
	 */
	private static final int YIELD_ROUND_TRIPS = 4;

	/** How long an empty queue stays subscribed: another waiter may come soon. */
	private static final long LINGER_NANOS = Duration.ofSeconds(1).toNanos();

	private final NodeGroup nodes;

	private final List<String> resources;

	/** Counts the queues of this process that have a first waiter. */
	private final AtomicInteger polling;

	private final Runnable onEnd;

	@GuardedBy("this")
	private final Set<Waiter> waiters = new LinkedHashSet<>(2);

	private volatile @Nullable Waiter first;

	/** The lock that this process won last, held or not. */
	private volatile @Nullable LockHandle lastLock;

	/** When that was, or when this queue began. */
	volatile long wonAt;

	/** The resources may have become free since this process last asked for them. */
	private volatile boolean released;

	private volatile boolean everReleased;

	/** Other clients have heard of that release too. */
	private volatile boolean contended;

	/**
	 * How many other clients heard of this process's last release, negative if unknown.
	 */
	private volatile int remoteWaiters;

	/** How long to yield after the next release. */
	private volatile long nextYieldNanos;

	private volatile long yieldUntil;

	/** By node. */
	@GuardedBy("this")
	private final Map<Integer, List<Cancellable>> subscriptions = new HashMap<>(2);

	@GuardedBy("this")
	private @Nullable Cancellable lingering;

	@GuardedBy("this")
	private long emptySince;

	@GuardedBy("this")
	private boolean ended;

	WaitQueue(NodeGroup nodes, List<String> resources, AtomicInteger polling, Runnable onEnd) {
		this.nodes = nodes;
		this.resources = resources;
		this.polling = polling;
		this.onEnd = onEnd;
		this.yieldUntil = nodes.time.nanoTime();
		this.wonAt = this.yieldUntil;
	}

	/**
	 * Add a waiter at the end, unless it is here already.
	 * @return {@code false} if this queue has just ended
	 */
	synchronized boolean join(Waiter waiter) {
		if (this.ended) {
			return false;
		}
		this.waiters.add(waiter);
		if (this.first == null) {
			this.first = waiter;
			this.polling.incrementAndGet();
		}
		return true;
	}

	/**
	 * Remove a caller, which need not have joined.
	 * @return the first waiter; {@code null} if there is none, or the caller was behind
	 * it
	 */
	synchronized @Nullable Waiter leave(Waiter waiter) {
		if (!this.waiters.remove(waiter)) {
			return this.first;
		}
		if (!isFirst(waiter)) {
			return null;
		}
		this.first = this.waiters.isEmpty() ? null : this.waiters.iterator().next();
		if (this.first == null) {
			this.polling.decrementAndGet();
			this.emptySince = this.nodes.time.nanoTime();
			if (this.lingering == null) {
				endOrLinger();
			}
		}
		return this.first;
	}

	/**
	 * A caller leaves without the lock, and the next waiter takes its place.
	 * @param withdrawn whether it has just withdrawn keys, so that the resources may be
	 * free
	 */
	void giveUp(Waiter waiter, boolean withdrawn) {
		if (withdrawn) {
			markReleased();
		}
		Waiter next = leave(waiter);
		if (next != null) {
			next.wake();
		}
	}

	boolean isFirst(Waiter waiter) {
		return waiter.equals(this.first);
	}

	boolean hasWaiters() {
		return this.first != null;
	}

	/**
	 * Whether a new caller has to queue without asking the nodes.
	 */
	boolean isBusy() {
		return hasWaiters() || yieldNanos() > 0 || heldHereNanos() > 0;
	}

	/**
	 * The remaining validity of the lock that this process holds, zero if it holds none.
	 */
	long heldHereNanos() {
		LockHandle last = this.lastLock;
		return (last != null) ? last.remainingValidity().toNanos() : 0;
	}

	/**
	 * How much longer other clients go first; zero or less if they do not.
	 */
	long yieldNanos() {
		return this.yieldUntil - this.nodes.time.nanoTime();
	}

	boolean isReleased() {
		return this.released;
	}

	boolean wasEverReleased() {
		return this.everReleased;
	}

	boolean isContended() {
		return this.contended;
	}

	boolean hasRemoteWaiters() {
		return this.remoteWaiters > 0;
	}

	void markReleased() {
		this.everReleased = true;
		this.released = true;
	}

	/**
	 * This process asks the nodes now, or has won: earlier releases are used up.
	 */
	void clearReleased() {
		this.released = false;
	}

	void won(LockHandle lock) {
		this.lastLock = lock;
		this.wonAt = this.nodes.time.nanoTime();
		clearReleased();
	}

	/**
	 * A holder of this process has released the lock. Other clients go first now, unless
	 * they do already.
	 * @return whether there may be any
	 */
	boolean beginYield() {
		if (yieldNanos() <= 0) {
			this.yieldUntil = this.nodes.time.nanoTime() + this.nextYieldNanos;
		}
		return this.remoteWaiters != 0;
	}

	/**
	 * The resources may be free. The first waiter advances on this thread, so that its
	 * attempt travels right behind the release.
	 * @param contended whether other clients compete for them
	 * @param yieldNanos how long these go first at least
	 */
	void released(boolean contended, long yieldNanos) {
		this.contended = contended;
		if (yieldNanos > Math.max(yieldNanos(), 0)) {
			this.yieldUntil = this.nodes.time.nanoTime() + yieldNanos;
		}
		markReleased();
		Waiter head = this.first;
		if (head != null) {
			head.advance();
		}
	}

	/**
	 * The deciding node has answered a release of this process.
	 * @param clients how many others it has notified, negative if it could not notify
	 * them
	 * @param retryDelay how often they poll then; half of it gives both sides the same
	 * chance
	 */
	void noteRemoteWaiters(int clients, long roundTripNanos, Duration retryDelay) {
		this.remoteWaiters = clients;
		this.nextYieldNanos = (clients > 0)
				? Math.min(YIELD_ROUND_TRIPS * roundTripNanos + MIN_YIELD_NANOS, MAX_YIELD_NANOS)
				: (clients < 0) ? Nanos.of(retryDelay) / 2 : 0;
	}

	/**
	 * Offer a lease to the first waiter, and to the next one if the first has just left.
	 */
	boolean handOver(Handover handover) {
		Waiter refused = null;
		for (Waiter next = this.first; next != null && !next.equals(refused); next = this.first) {
			if (next.takeOver(handover)) {
				return true;
			}
			refused = next;
		}
		return false;
	}

	/**
	 * Subscribe to the notices of the deciding node, which may be another one than
	 * before.
	 */
	synchronized void subscribe() {
		int node = this.nodes.decidingNode();
		if (!this.ended && !this.subscriptions.containsKey(node)) {
			List<Cancellable> added = new ArrayList<>(this.resources.size());
			this.subscriptions.put(node, added);
			for (String resource : this.resources) {
				added.add(this.nodes.guards.get(node).subscribe(resource, () -> onNotice(node)));
			}
		}
	}

	/**
	 * Whether the deciding node will tell of the next release, as far as is known.
	 */
	boolean isSubscribed() {
		return this.resources.stream().allMatch(this.nodes.guards.get(this.nodes.decidingNode())::isSubscribed);
	}

	/**
	 * Notices of other nodes count only while the deciding node sends none. While this
	 * process holds the lock, a notice is that of the previous holder.
	 */
	private void onNotice(int node) {
		synchronized (this) {
			int deciding = this.nodes.decidingNode();
			if (this.ended || heldHereNanos() > 0
					|| (node != deciding && this.subscriptions.containsKey(deciding) && isSubscribed())) {
				return;
			}
		}
		released(true, 0);
	}

	private synchronized void endOrLinger() {
		this.lingering = null;
		if (this.ended || hasWaiters()) {
			return;
		}
		long left = this.emptySince + LINGER_NANOS - this.nodes.time.nanoTime();
		if (left <= 0) {
			end();
		}
		else {
			this.lingering = this.nodes.time.scheduleForWaiter(left, this::endOrLinger);
		}
	}

	/**
	 * Unsubscribe. The next waiter gets another queue.
	 */
	synchronized void end() {
		if (this.ended) {
			return;
		}
		// First: if this throws, waiters can still join.
		this.onEnd.run();
		this.ended = true;
		if (this.lingering != null) {
			this.lingering.cancel();
		}
		this.subscriptions.values().forEach((all) -> all.forEach(Cancellable::cancel));
	}

	/**
	 * An acquisition in the queue.
	 */
	interface Waiter {

		/**
		 * Look, on this thread, whether it is time to ask the nodes.
		 */
		boolean advance();

		/**
		 * Have the waiter's own thread, or the timer, call {@link #advance}.
		 */
		void wake();

		/**
		 * The previous holder, in this process, offers its lease.
		 * @return whether this waiter has taken it, whatever went wrong then
		 */
		boolean takeOver(Handover handover);

	}

}
