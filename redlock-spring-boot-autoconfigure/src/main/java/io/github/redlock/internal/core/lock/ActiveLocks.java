/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.RedlockStatus.LockStatus;
import io.github.redlock.RedlockStatus.WaiterStatus;
import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.options.LockSettings;
import org.jspecify.annotations.Nullable;

/**
 * Tracks pending acquisitions and held locks, so that closing the client can end all of
 * them. Thread-safe.
 * <p>
 * A new acquisition or lock first adds itself to a set and then reads the {@code closed}
 * flag. The closing thread first sets the flag and then reads the sets. This order
 * ensures that no entry is missed. An acquisition or lock that finds the client closed
 * ends only itself, because ending other entries while holding its own monitor could
 * cause a deadlock. A lock uses the later {@code abandoning} flag instead, so that one
 * that is granted while the waiters are being failed can still be used and released.
 */
public final class ActiveLocks {

	private static final String CLOSED = "the Redlock is closed. If the application is shutting down, retry on another"
			+ " instance";

	/**
	 * Numbers the entries, so that they are listed and ended in the order of their start.
	 */
	private final AtomicLong sequence = new AtomicLong();

	private final Map<Waiter, Long> waiting = new ConcurrentHashMap<>();

	private final Map<Holder, Long> held = new ConcurrentHashMap<>();

	/** The locks that have ended, but whose work or transaction has not. */
	private final Map<Holder, Long> lingering = new ConcurrentHashMap<>();

	private final Watcher idle = new Watcher(() -> isEmpty(this.waiting) && isEmpty(this.held));

	private final Watcher released = new Watcher(() -> isEmpty(this.held));

	private final Executor executor;

	final Leftovers leftovers = new Leftovers();

	/**
	 * The failure of all further acquisitions, or {@code null} while locks are granted.
	 */
	private volatile @Nullable AcquisitionFailure closed;

	private volatile boolean abandoning;

	volatile KeyListener keyListener = (_, _) -> {
	};

	public ActiveLocks(Executor executor) {
		this.executor = executor;

	}

	/**
	 * Set the listener that learns how long the keys of each lock remain on the nodes.
	 */
	public void setKeyListener(KeyListener listener) {
		this.keyListener = listener;
	}

	/**
	 * Use an iterator to check whether the set is empty.
	 * {@link ConcurrentHashMap#isEmpty} is not reliable here, because it can return
	 * {@code true} for a non-empty map during concurrent updates.
	 */
	private static boolean isEmpty(Map<?, ?> entries) {
		return !entries.keySet().iterator().hasNext();
	}

	private static <T> List<T> oldestFirst(Map<T, Long> entries) {
		return entries.entrySet().stream().sorted(Map.Entry.comparingByValue()).map(Map.Entry::getKey).toList();
	}

	void began(Waiter acquisition) {
		this.waiting.put(acquisition, this.sequence.incrementAndGet());
		AcquisitionFailure failure = this.closed;
		if (failure != null) {
			acquisition.abort(failure.reason(), failure.detail());
		}
	}

	void ended(Waiter acquisition) {
		this.waiting.remove(acquisition);
		checkIdle();
	}

	void began(Holder lock) {
		this.held.put(lock, this.sequence.incrementAndGet());
		this.keyListener.keysRemain(lock.remainingValidity(), false);
		if (this.abandoning) {
			lock.abandon();
		}
	}

	void ended(Holder lock) {
		Long position = this.held.remove(lock);
		if (position != null && lock.use().isInUse()) {
			this.lingering.put(lock, position);
			// The use can have ended in the meantime, without finding the entry.
			if (!lock.use().isInUse()) {
				unused(lock);
			}
		}
		checkIdle();
	}

	void unused(Holder lock) {
		this.lingering.remove(lock);
	}

	/** Return the locks that are held or still in use. */
	private Map<Holder, Long> visible() {
		Map<Holder, Long> visible = new HashMap<>(this.held);
		visible.putAll(lingering());
		return visible;
	}

	private Map<Holder, Long> lingering() {
		// A thread can terminate without unlocking, and a future can be abandoned.
		this.lingering.keySet().removeIf((lock) -> !lock.use().isInUse());
		return this.lingering;
	}

	private void checkIdle() {
		this.idle.check();
		this.released.check();
	}

	/** Return the longest remaining validity of the held locks, or zero. */
	public Duration longestValidity() {
		return this.held.keySet()
			.stream()
			.map(Holder::remainingValidity)
			.max(Comparator.naturalOrder())
			.orElse(Duration.ZERO);
	}

	/**
	 * Return for how long the oldest lock with a matching label has been held or in use,
	 * or zero. Leaders are ignored, because they hold their locks indefinitely.
	 */
	public Duration longestHold(Predicate<String> label) {
		return Stream.concat(this.held.keySet().stream(), lingering().keySet().stream())
			.filter((lock) -> !lock.isLeadership() && label.test(lock.settings().label()))
			.map(Holder::heldFor)
			.max(Comparator.naturalOrder())
			.orElse(Duration.ZERO);
	}

	public List<Holder> held() {
		return oldestFirst(this.held);
	}

	/** Repair each held lock or report its loss, because a node has restarted. */
	public void verifyKeys() {
		held().forEach(Holder::verifyKeys);
	}

	void afterFullHeap() {
		this.held.keySet().forEach(Holder::afterFullHeap);
		this.waiting.keySet().forEach(Waiter::afterFullHeap);
	}

	public List<Waiter> waiting() {
		return oldestFirst(this.waiting);
	}

	/** Return whether new acquisitions fail, because the client is closing. */
	boolean isClosed() {
		return this.closed != null;
	}

	/** Return whether the client has stopped renewing its locks. */
	boolean isAbandoning() {
		return this.abandoning;
	}

	public int countHeld() {
		return this.held.size();
	}

	public int countWaiting() {
		return this.waiting.size();
	}

	public List<LockStatus> locks() {
		return oldestFirst(visible()).stream().filter((lock) -> lock.rowWait().isEmpty()).map(Holder::status).toList();
	}

	public List<WaiterStatus> waiters() {
		return Stream
			.concat(oldestFirst(visible()).stream().flatMap((lock) -> lock.rowWait().stream()),
					waiting().stream().map(Waiter::status))
			.toList();
	}

	/**
	 * Return a future that completes when no acquisition is pending and no lock is held.
	 */
	public CompletableFuture<Void> whenIdle() {
		return this.idle.add();
	}

	/**
	 * Return a future that completes when no lock is held.
	 */
	public CompletableFuture<Void> whenReleased() {
		return this.released.add();
	}

	/**
	 * Fail all waiting callers, and wait up to the timeout for held locks to be released.
	 */
	public void drain(Duration timeout) {
		stopGranting(Reason.CLOSED, CLOSED);
		awaitReleases(timeout);
	}

	/**
	 * Fail all later callers for the given reason. Those that are already waiting fail as
	 * closed, because a policy for outages could otherwise run all of them beside the
	 * holder for which they wait.
	 * @return whether a caller was waiting
	 */
	public boolean stopGranting(Reason reason, String detail) {
		this.closed = new AcquisitionFailure(reason, detail);
		List<Waiter> waiters = waiting();
		waiters.forEach((waiter) -> waiter.abort(Reason.CLOSED, CLOSED));
		return !waiters.isEmpty();
	}

	/** Wait up to the timeout for held locks to be released. */
	public void awaitReleases(Duration timeout) {
		try {
			if (!timeout.isZero() && !isEmpty(this.held)) {
				whenReleased().get(Nanos.of(timeout), TimeUnit.NANOSECONDS);
			}
		}
		catch (ExecutionException | TimeoutException _) {
			// Stop waiting. The 'close()' method reports any remaining locks as lost.
		}
		catch (InterruptedException _) {
			Thread.currentThread().interrupt();
		}
	}

	/** Fail all waiting callers and report all held locks as lost. */
	public void close() {
		drain(Duration.ZERO);
		this.abandoning = true;
		held().forEach(Holder::abandon);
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

	/** A listener that is told how long the keys of a lock will remain on the nodes. */
	@FunctionalInterface
	public interface KeyListener {

		void keysRemain(Duration remaining, boolean released);

	}

	/** A pending acquisition. */
	public interface Waiter {

		WaiterStatus status();

		LockSettings settings();

		/**
		 * Fail the acquisition, unless it has already ended.
		 */
		void abort(Reason reason, String detail);

		/** Check the state again, in case a wakeup was lost. */
		void afterFullHeap();

	}

	/** A held lock. */
	public interface Holder {

		Duration remainingValidity();

		Duration heldFor();

		/** Return whether the lock belongs to a leader election. */
		boolean isLeadership();

		LockStatus status();

		LockUse use();

		/** Describe the holder's wait for a row of the fencing table, if any. */
		Optional<WaiterStatus> rowWait();

		LockSettings settings();

		/** See {@link LockRepair#verify()}. */
		void verifyKeys();

		/** Repeat the extension in progress, in case it was lost. */
		void afterFullHeap();

		/** Report the lock as lost and delete its keys, unless it has ended. */
		void lose(String reason, @Nullable Throwable cause);

		/**
		 * Report the lock as lost because the client is closing, and let its keys expire.
		 */
		void abandon();

	}

}
