/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.reactive;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.scope.BoundedWait;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockClaim;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.transaction.common.TransactionLocks;
import org.jspecify.annotations.Nullable;
import reactor.util.context.ContextView;

import org.springframework.transaction.reactive.TransactionContext;

/**
 * The locks that a reactive transaction, and any outer transactions that it has
 * suspended, keep until they complete. A later call in the transaction must reenter such
 * a lock, because it would otherwise wait for its own transaction. However, calls in one
 * transaction can run concurrently and must still exclude each other. A call therefore
 * reenters a lock only while no other call uses it. While the lock is in use, the call
 * waits on the nodes as usual, so that its wait time applies. This class is thread-safe.
 */
public final class KeptLocks {

	/** For each transaction, its locks by resource, because it can keep thousands. */
	@GuardedBy("this")
	private final Map<TransactionLocks, Map<String, Set<DefaultLockHandle>>> transactions = new LinkedHashMap<>();

	/** For each resource, the calls that wait for it. */
	@GuardedBy("this")
	private final Map<String, Set<Waiter>> waiting = new HashMap<>();

	/**
	 * For each lock that has had waiters, those of all its resources, in order of
	 * arrival.
	 */
	@GuardedBy("this")
	private final Map<DefaultLockHandle, Deque<Waiter>> queues = new HashMap<>();

	@GuardedBy("this")
	private long arrivals;

	KeptLocks() {
	}

	/**
	 * Return the instance that belongs to the transactions in the given Reactor context,
	 * or {@code null} if there is none. It is also found while the transaction is
	 * suspended, for example in a {@code NOT_SUPPORTED} method.
	 */
	public static @Nullable KeptLocks find(ContextView view) {
		TransactionContext context = view.getOrDefault(TransactionContext.class, null);
		if (context == null) {
			return null;
		}
		synchronized (context) {
			return (KeptLocks) context.getResources().get(KeptLocks.class);
		}
	}

	/** Let one of the transactions keep a scope. */
	synchronized void keep(TransactionLocks transaction, LockScope scope) {
		if (transaction.keep(scope)) {
			Map<String, Set<DefaultLockHandle>> index = this.transactions.computeIfAbsent(transaction,
					(_) -> new HashMap<>());
			for (DefaultLockHandle lock : scope.locks()) {
				lock.resources()
					.forEach((resource) -> index.computeIfAbsent(resource, (_) -> new LinkedHashSet<>(2)).add(lock));
			}
		}
	}

	/** End a transaction. See {@link TransactionLocks#drain()}. */
	synchronized List<LockScope> drain(TransactionLocks transaction) {
		this.transactions.remove(transaction);
		List<LockScope> scopes = transaction.drain();
		for (LockScope scope : scopes) {
			for (DefaultLockHandle lock : scope.locks()) {
				this.queues.remove(lock);
			}
		}
		return scopes;
	}

	private synchronized List<DefaultLockHandle> locksOf(LockClaim claim) {
		return this.transactions.values()
			.stream()
			.flatMap((
					index) -> claim.resources().stream().flatMap((each) -> index.getOrDefault(each, Set.of()).stream()))
			.distinct()
			.filter((lock) -> lock.overlaps(claim))
			.toList();
	}

	private synchronized boolean hasOnlyKeptLock() {
		return this.transactions.keySet().stream().anyMatch(TransactionLocks::hasOnlyKeptLock);
	}

	/**
	 * Set the committed flag of each lock that is still kept after its locked method has
	 * ended, because one of the transactions is about to commit. If such a lock is lost
	 * later, the {@code LockLostException} then warns that a retry could repeat committed
	 * work.
	 */
	synchronized void markCommitted() {
		this.transactions.keySet().forEach(TransactionLocks::markKeptCommitted);
	}

	/**
	 * Enter the scope of a call. If the transaction keeps the lock and no other call is
	 * using it, reenter it. Otherwise, request it from the nodes, and reenter it if it
	 * becomes unused in the meantime.
	 */
	public synchronized CompletableFuture<LockScope> enter(LockClaim claim) {
		LockScope reentered = reenter(claim);
		if (reentered != null) {
			return CompletableFuture.completedFuture(reentered);
		}
		CompletableFuture<LockScope> entry = BoundedWait.acquireAsync(claim, this::hasOnlyKeptLock);
		Waiter waiter = new Waiter(claim, entry, this.arrivals++);
		for (DefaultLockHandle lock : locksOf(claim)) {
			Deque<Waiter> queue = this.queues.get(lock);
			if (queue != null) {
				queue.add(waiter);
			}
		}
		for (String resource : claim.resources()) {
			this.waiting.computeIfAbsent(resource, (_) -> new LinkedHashSet<>(2)).add(waiter);
		}
		var _ = entry.whenComplete((_, _) -> forget(waiter));
		return entry;
	}

	private synchronized void forget(Waiter waiter) {
		for (String resource : waiter.claim.resources()) {
			this.waiting.computeIfPresent(resource,
					(_, waiters) -> (waiters.remove(waiter) && waiters.isEmpty()) ? null : waiters);
		}
	}

	private synchronized @Nullable LockScope reenter(LockClaim claim) {
		List<DefaultLockHandle> locks = locksOf(claim);
		return locks.stream().allMatch(DefaultLockHandle::isOnlyKept) ? LockScope.reenter(claim, locks) : null;
	}

	/**
	 * Let waiting calls reenter the locks that the call with the given claim has left.
	 */
	public synchronized void resumeWaiters(LockClaim ended) {
		for (DefaultLockHandle lock : locksOf(ended)) {
			boolean resumed = true;
			// A waiter that has failed leaves the lock to the next one.
			while (resumed && !this.waiting.isEmpty() && lock.isOnlyKept()) {
				resumed = resumeFirstWaiter(lock);
			}
		}
	}

	private synchronized boolean resumeFirstWaiter(DefaultLockHandle lock) {
		Iterator<Waiter> queue = this.queues.computeIfAbsent(lock, this::newQueue).iterator();
		while (queue.hasNext()) {
			Waiter waiter = queue.next();
			if (waiter.resumed || waiter.entry.isDone()) {
				queue.remove();
			}
			else if (resume(waiter.claim, waiter.entry)) {
				waiter.resumed = true;
				return true;
			}
		}
		return false;
	}

	private synchronized Deque<Waiter> newQueue(DefaultLockHandle lock) {
		Set<Waiter> waiters = new TreeSet<>(Comparator.comparingLong((waiter) -> waiter.arrival));
		for (String resource : lock.resources()) {
			waiters.addAll(this.waiting.getOrDefault(resource, Set.of()));
		}
		return new ArrayDeque<>(waiters);
	}

	private boolean resume(LockClaim claim, CompletableFuture<LockScope> entry) {
		try {
			LockScope scope = reenter(claim);
			if (scope != null) {
				// Completing the future here would run the waiter's code while we hold
				// this monitor, so use the callback executor.
				entry.defaultExecutor().execute(() -> deliver(scope, entry));
			}
			return scope != null;
		}
		catch (RuntimeException ex) {
			entry.defaultExecutor().execute(() -> entry.completeExceptionally(ex));
			return true;
		}
	}

	private void deliver(LockScope scope, CompletableFuture<LockScope> entry) {
		if (!entry.complete(scope)) {
			scope.discard();
			resumeWaiters(scope.claim());
		}
	}

	/** Not a record, whose hash code would read all resources of the claim. */
	private static final class Waiter {

		private final LockClaim claim;

		private final CompletableFuture<LockScope> entry;

		private final long arrival;

		private boolean resumed;

		private Waiter(LockClaim claim, CompletableFuture<LockScope> entry, long arrival) {
			this.arrival = arrival;
			this.claim = claim;
			this.entry = entry;
		}

	}

}
