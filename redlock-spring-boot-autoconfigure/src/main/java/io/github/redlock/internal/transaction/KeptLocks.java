/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.internal.scope.BoundedWait;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockClaim;
import io.github.redlock.internal.scope.LockScope;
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

	@GuardedBy("this")
	private final Set<TransactionLocks> transactions = new LinkedHashSet<>();

	/** The calls that wait for a lock, in order of arrival. */
	@GuardedBy("this")
	private final List<Waiter> waiting = new ArrayList<>();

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

	synchronized void add(TransactionLocks transaction) {
		this.transactions.add(transaction);
	}

	synchronized void remove(TransactionLocks transaction) {
		this.transactions.remove(transaction);
	}

	private synchronized Stream<DefaultLockHandle> locks() {
		return this.transactions.stream()
			.flatMap((transaction) -> transaction.scopes().stream())
			.flatMap((scope) -> scope.locks().stream());
	}

	/**
	 * Set the committed flag of each lock that is still kept after its locked method has
	 * ended, because one of the transactions is about to commit. If such a lock is lost
	 * later, the {@code LockLostException} then warns that a retry could repeat committed
	 * work.
	 */
	synchronized void markCommitted() {
		this.transactions.forEach(TransactionLocks::markKeptCommitted);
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
		CompletableFuture<LockScope> entry = BoundedWait.acquireAsync(claim,
				locks().anyMatch(DefaultLockHandle::isOnlyKept));
		this.waiting.add(new Waiter(claim, entry));
		return entry;
	}

	private synchronized @Nullable LockScope reenter(LockClaim claim) {
		List<DefaultLockHandle> locks = locks().filter((lock) -> lock.overlaps(claim)).toList();
		return locks.stream().allMatch(DefaultLockHandle::isOnlyKept) ? LockScope.reenter(claim, locks) : null;
	}

	/** Let each waiting call reenter its lock if that lock is now unused. */
	public synchronized void resumeWaiters() {
		this.waiting.removeIf((waiter) -> waiter.entry.isDone() || resume(waiter.claim, waiter.entry));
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
			resumeWaiters();
		}
	}

	private record Waiter(LockClaim claim, CompletableFuture<LockScope> entry) {
	}

}
