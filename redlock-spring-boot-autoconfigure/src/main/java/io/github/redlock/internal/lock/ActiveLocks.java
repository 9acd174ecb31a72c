package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.RedlockStatus.LockStatus;
import io.github.redlock.RedlockStatus.WaiterStatus;
import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.membership.LocalLocks;

/**
 * Tracks pending acquisitions and held locks, so that closing the client can end all of
 * them. Thread-safe.
 * <p>
 * A new acquisition or lock first adds itself to a set and then reads the {@code closed}
 * flag. The closing thread first sets the flag and then reads the sets. This order
 * ensures that no entry is missed. An acquisition or lock that finds the client closed
 * ends only itself, because ending other entries while holding its own monitor could
 * cause a deadlock.
 */
final class ActiveLocks implements LocalLocks {

	private final Set<Waiter> waiting = ConcurrentHashMap.newKeySet();

	private final Set<Holder> held = ConcurrentHashMap.newKeySet();

	private final Watcher idle = new Watcher(() -> isEmpty(this.waiting) && isEmpty(this.held));

	private final Watcher released = new Watcher(() -> isEmpty(this.held));

	private final Executor executor;

	private final boolean releaseOnClose;

	private volatile boolean closed;

	volatile KeyListener keyListener = (remaining, released) -> {
	};

	ActiveLocks(Executor executor, boolean releaseOnClose) {
		this.executor = executor;
		this.releaseOnClose = releaseOnClose;
	}

	@Override
	public void setKeyListener(KeyListener listener) {
		this.keyListener = listener;
	}

	/**
	 * Use an iterator to check whether the set is empty.
	 * {@link ConcurrentHashMap#isEmpty} is not reliable here, because it can return
	 * {@code true} for a non-empty map during concurrent updates.
	 */
	private static boolean isEmpty(Set<?> set) {
		return !set.iterator().hasNext();
	}

	void began(Waiter acquisition) {
		this.waiting.add(acquisition);
		if (this.closed) {
			end(acquisition);
		}
	}

	void ended(Waiter acquisition) {
		this.waiting.remove(acquisition);
		checkIdle();
	}

	void began(Holder lock) {
		this.held.add(lock);
		this.keyListener.keysRemain(lock.remainingValidity(), false);
		if (this.closed) {
			lock.abandon(this.releaseOnClose);
		}
	}

	void ended(Holder lock) {
		this.held.remove(lock);
		checkIdle();
	}

	private void checkIdle() {
		this.idle.check();
		this.released.check();
	}

	@Override
	public Duration longestValidity() {
		return this.held.stream().map(Holder::remainingValidity).max(Comparator.naturalOrder()).orElse(Duration.ZERO);
	}

	List<Holder> held() {
		return List.copyOf(this.held);
	}

	@Override
	public int countHeld() {
		return this.held.size();
	}

	@Override
	public int countWaiting() {
		return this.waiting.size();
	}

	List<LockStatus> locks() {
		return this.held.stream().map(Holder::status).toList();
	}

	List<WaiterStatus> waiters() {
		return this.waiting.stream().map(Waiter::status).toList();
	}

	/**
	 * Return a future that completes when no acquisition is pending and no lock is held.
	 */
	CompletableFuture<Void> whenIdle() {
		return this.idle.add();
	}

	/**
	 * Return a future that completes when no lock is held.
	 */
	CompletableFuture<Void> whenReleased() {
		return this.released.add();
	}

	/**
	 * Fail all waiting callers, and wait up to the timeout for held locks to be released.
	 */
	void drain(Duration timeout) {
		this.closed = true;
		this.waiting.forEach(ActiveLocks::end);
		try {
			if (!timeout.isZero() && !isEmpty(this.held)) {
				whenReleased().get(Nanos.of(timeout), TimeUnit.NANOSECONDS);
			}
		}
		catch (ExecutionException | TimeoutException ex) {
			// Stop waiting. The 'close()' method reports any remaining locks as lost.
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** Fail all waiting callers and report all held locks as lost. */
	void close() {
		drain(Duration.ZERO);
		this.held.forEach((lock) -> lock.abandon(this.releaseOnClose));
	}

	/**
	 * Return a snapshot of the current acquisitions and locks. The snapshot can later be
	 * passed to {@link #revokeSince}.
	 */
	Set<Object> checkpoint() {
		Set<Object> all = new HashSet<>(this.waiting);
		all.addAll(this.held);
		return all;
	}

	/**
	 * End the acquisitions and locks that started after a checkpoint. See
	 * {@link DefaultRedlock#checkpoint()}.
	 */
	void revokeSince(Set<Object> checkpoint, Set<String> threads) {
		for (Waiter waiter : this.waiting) {
			if (!checkpoint.contains(waiter)
					&& (!waiter.isAutoExtended() || threads.contains(waiter.status().thread()))) {
				waiter.abort(Reason.CLOSED, "the test has ended");
			}
		}
		for (Holder lock : this.held) {
			if (!checkpoint.contains(lock) && (!lock.isAutoExtended() || threads.contains(lock.status().thread()))) {
				lock.revoke();
			}
		}
	}

	private static void end(Waiter acquisition) {
		acquisition.abort(Reason.CLOSED, "the Redlock is closed");
	}

	/**
	 * Completes futures when a condition becomes true.
	 */
	private final class Watcher {

		private final BooleanSupplier condition;

		private final Queue<CompletableFuture<Void>> futures = new ConcurrentLinkedQueue<>();

		private Watcher(BooleanSupplier condition) {
			this.condition = condition;
		}

		private CompletableFuture<Void> add() {
			CompletableFuture<Void> future = new CompletableFuture<>();
			this.futures.add(future);
			check();
			return future;
		}

		private void check() {
			if (!this.futures.isEmpty() && this.condition.getAsBoolean()) {
				// Remove the futures one at a time instead of clearing the queue,
				// because other threads can add futures concurrently.
				for (var next = this.futures.poll(); next != null; next = this.futures.poll()) {
					CompletableFuture<Void> future = next;
					ActiveLocks.this.executor.execute(() -> future.complete(null));
				}
			}
		}

	}

	/**
	 * A pending acquisition.
	 */
	interface Waiter {

		WaiterStatus status();

		boolean isAutoExtended();

		/**
		 * Fail the acquisition, unless it has already ended.
		 */
		void abort(Reason reason, String detail);

	}

	/**
	 * A held lock.
	 */
	interface Holder {

		Duration remainingValidity();

		LockStatus status();

		boolean isAutoExtended();

		/** Report the lock as lost and delete its keys, because a test has ended. */
		void revoke();

		/**
		 * Report the lock as lost because the client is closing.
		 * @param release whether to delete the keys immediately instead of letting them
		 * expire. Letting the keys expire gives the holder time to detect the loss.
		 */
		void abandon(boolean release);

	}

}
