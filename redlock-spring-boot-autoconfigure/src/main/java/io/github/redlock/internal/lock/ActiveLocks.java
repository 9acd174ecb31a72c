package io.github.redlock.internal.lock;

import java.time.Duration;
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

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.RedlockStatus.LockStatus;
import io.github.redlock.RedlockStatus.WaiterStatus;
import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.membership.LocalLocks;

/**
 * The acquisitions that wait and the locks that are held, so that closing leaves no
 * caller hanging.
 * <p>
 * What begins after the closing ends only itself: to end others from inside its own
 * monitor would be a deadlock with those that do the same. Adding first and then looking
 * at the flag, against setting the flag first and then looking at the sets, misses none.
 */
final class ActiveLocks implements LocalLocks {

	private final Set<Waiter> waiting = ConcurrentHashMap.newKeySet();

	private final Set<Holder> held = ConcurrentHashMap.newKeySet();

	private final Watch idle = new Watch(() -> isEmpty(this.waiting) && isEmpty(this.held));

	private final Watch released = new Watch(() -> isEmpty(this.held));

	private final Executor executor;

	private final boolean releaseOnClose;

	private volatile boolean closed;

	volatile KeyListener keyListener = (remaining, released) -> {
	};

	/**
	 * Begin with nothing.
	 * @param executor tells who waits for the end
	 * @param releaseOnClose whether nodes are told of locks that are still held then
	 */
	ActiveLocks(Executor executor, boolean releaseOnClose) {
		this.executor = executor;
		this.releaseOnClose = releaseOnClose;
	}

	@Override
	public void setKeyListener(KeyListener listener) {
		this.keyListener = listener;
	}

	/**
	 * Looks for an element. {@link ConcurrentHashMap#isEmpty} adds up counters, and so
	 * can miss one that is there all the time while others come and go.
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

	/**
	 * What is held at this moment.
	 */
	@Override
	public List<LockHandle> held() {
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
	 * Completes when no acquisition waits and no lock is held.
	 */
	CompletableFuture<Void> whenIdle() {
		return this.idle.add();
	}

	/**
	 * Completes when no lock is held.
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
			// The remaining locks are reported as lost when they are abandoned.
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** Fail all waiting callers and abandon all held locks. */
	void close() {
		drain(Duration.ZERO);
		this.held.forEach((lock) -> lock.abandon(this.releaseOnClose));
	}

	/** Return the current acquisitions and locks, for {@link #revokeSince}. */
	Set<Object> checkpoint() {
		Set<Object> all = new HashSet<>(this.waiting);
		all.addAll(this.held);
		return all;
	}

	/** See {@code DefaultRedlock.checkpoint()}. */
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
	 * Those who want to be told of one thing.
	 */
	private final class Watch {

		private final BooleanSupplier isOver;

		private final Queue<CompletableFuture<Void>> futures = new ConcurrentLinkedQueue<>();

		private Watch(BooleanSupplier isOver) {
			this.isOver = isOver;
		}

		private CompletableFuture<Void> add() {
			CompletableFuture<Void> future = new CompletableFuture<>();
			this.futures.add(future);
			check();
			return future;
		}

		private void check() {
			if (!this.futures.isEmpty() && this.isOver.getAsBoolean()) {
				// One by one: another may be added meanwhile.
				for (var next = this.futures.poll(); next != null; next = this.futures.poll()) {
					CompletableFuture<Void> future = next;
					ActiveLocks.this.executor.execute(() -> future.complete(null));
				}
			}
		}

	}

	/**
	 * An acquisition under way.
	 */
	interface Waiter {

		WaiterStatus status();

		boolean isAutoExtended();

		/**
		 * End without the lock, unless it has ended already.
		 */
		void abort(Reason reason, String why);

	}

	/**
	 * A lock that is held.
	 */
	interface Holder extends LockHandle {

		LockStatus status();

		boolean isAutoExtended();

		/** Report the lock as lost and delete its keys, because a test has ended. */
		void revoke();

		/**
		 * The client closes: report the lock as lost.
		 * @param release whether the nodes are told; else the keys stay for what is left
		 * of the ttl, which gives the holder time to notice
		 */
		void abandon(boolean release);

	}

}
