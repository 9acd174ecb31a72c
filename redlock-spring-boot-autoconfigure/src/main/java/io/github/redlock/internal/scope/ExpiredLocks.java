/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.github.redlock.LockLostException;

/**
 * The lost {@code Lock}s of one thread whose {@code unlock()} has yet to report the loss.
 * <p>
 * Suppose that a thread calls {@code lock(5, SECONDS)} and works for six seconds. After
 * five, {@link ThreadScopes} ends the scope, because the application might never unlock
 * it, and it must not affect the next task of a pooled thread. When {@code unlock()} does
 * follow, it finds no scope. It should still throw a {@link LockLostException} instead of
 * claiming that the thread never held the lock, so this class remembers the loss.
 * <p>
 * A {@code Lock} that uses the fencing table is not ended by its expiry. It stays on its
 * thread, so that a holder that is still working cannot commit.
 * <p>
 * Only the latest {@value #MAX_LOSSES} losses are remembered, because leases that are
 * never unlocked would otherwise accumulate. This class is thread-safe.
 */
final class ExpiredLocks {

	/**
	 * The latest losses, most recent first. Each {@link Loss} is stored as a plain list.
	 * An instance of our own class in a thread local would keep the class loader alive
	 * after the application is undeployed.
	 */
	private static final ThreadLocal<Deque<List<Object>>> LOSSES = ThreadLocal.withInitial(ArrayDeque::new);

	private static final int MAX_LOSSES = 32;

	private final Deque<List<Object>> losses = LOSSES.get();

	private ExpiredLocks() {
	}

	static ExpiredLocks ofCurrentThread() {
		return new ExpiredLocks();
	}

	/**
	 * If a scope is still running and its lock is lost, end it and remember the loss, so
	 * that a later {@code unlock()} can throw it.
	 * @param unbind removes the scope from those that are running on its thread
	 */
	void endIfLost(LockScope scope, String resource, Consumer<LockScope> unbind) {
		LockLostException error = scope.detectLoss();
		synchronized (this.losses) {
			if (error != null && scope.stopRunning()) {
				this.losses.push(new Loss(resource, String.valueOf(scope.tag()), String.valueOf(error.getMessage()),
						scope.handle().rolledBack, scope.handle().mayHaveCommitted)
					.toList());
				if (this.losses.size() > MAX_LOSSES) {
					this.losses.removeLast();
				}
				unbind.accept(scope);
				scope.discard();
			}
		}
	}

	/** Throw and forget the latest loss of a resource, if any. */
	void throwForResource(String resource) {
		throwFirst((loss) -> loss.resource.equals(resource));
	}

	/**
	 * Throw and forget the latest loss of the {@code Lock} that the tag identifies, if
	 * any.
	 */
	void throwForTag(Object tag) {
		throwFirst((loss) -> loss.tag.equals(tag.toString()));
	}

	private void throwFirst(Predicate<Loss> filter) {
		synchronized (this.losses) {
			this.losses.stream().map(Loss::of).filter(filter).findFirst().ifPresent((loss) -> {
				this.losses.remove(loss.toList());
				throw RetryEvidence.unlocked(
						new LockLostException(List.of(loss.resource), loss.message, null, loss.rolledBack.get()),
						loss.mayHaveCommitted);
			});
		}
	}

	/**
	 * Record that the thread has committed a transaction since the remembered losses. A
	 * retry could repeat that work, so their exceptions must not report a retry as safe.
	 */
	void markCommitted() {
		synchronized (this.losses) {
			this.losses.forEach((loss) -> Loss.of(loss).rolledBack.set(false));
		}
	}

	/**
	 * The loss of one {@code Lock}.
	 *
	 * @param tag the string form of the object that identifies the {@code Lock}
	 * @param rolledBack whether a transaction was rolled back and none has committed.
	 * This is the same object as {@link DefaultLockHandle#rolledBack}, so it reflects
	 * later changes
	 * @param mayHaveCommitted the same object as
	 * {@link DefaultLockHandle#mayHaveCommitted}
	 */
	private record Loss(String resource, String tag, String message, AtomicBoolean rolledBack,
			AtomicBoolean mayHaveCommitted) {

		static Loss of(List<Object> stored) {
			return new Loss((String) stored.get(0), (String) stored.get(1), (String) stored.get(2),
					(AtomicBoolean) stored.get(3), (AtomicBoolean) stored.get(4));
		}

		List<Object> toList() {
			return List.of(this.resource, this.tag, this.message, this.rolledBack, this.mayHaveCommitted);
		}

	}

}
