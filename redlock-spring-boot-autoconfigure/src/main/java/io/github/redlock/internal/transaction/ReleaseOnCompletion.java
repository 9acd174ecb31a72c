/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.github.redlock.LockLostException;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.scope.LockScope.StartedRelease;
import io.github.redlock.internal.transaction.common.TransactionLocks;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.util.ReflectionUtils;

/**
 * Releases the locks that a transaction has kept, once it has completed. The
 * application's callbacks should still run under these locks, but
 * {@link GuardedTransaction} has the highest precedence and is called before them. The
 * release is therefore a separate synchronization with the lowest precedence. It runs
 * after all {@code afterCommit} callbacks. However, an {@code afterCompletion} callback
 * with the default order, such as a {@code @TransactionalEventListener}, has the same
 * precedence and can run after the release.
 * <p>
 * A scope that is still running, such as that of a locked transactional method, keeps its
 * lock until its work ends. By then, Spring has reset the JDBC connection to auto-commit,
 * which takes a round trip on MySQL. Releasing the lock before that reset would be
 * faster, but could lose updates. A callback such as {@code afterCommit} can still write
 * on the connection, and in Spring Framework 7.1, only the reset commits that write.
 */
final class ReleaseOnCompletion implements TransactionSynchronization {

	/**
	 * The number of keys after which to wait for the responses to their releases. Sending
	 * them together saves round trips. Without a limit, a transaction with thousands of
	 * locks would fill the send queues, and delay the extensions of other callers' locks.
	 * The limit counts keys, because one lock can have hundreds.
	 */
	private static final int GROUP_SIZE = 100;

	private final TransactionLocks locks;

	private final Predicate<LockScope> coveredByCommit;

	private @Nullable Throwable firstFailure;

	private @Nullable LockLostException lateLoss;

	/**
	 * Create the synchronization of one transaction.
	 * @param coveredByCommit tests whether the loss of a scope is harmless
	 */
	ReleaseOnCompletion(TransactionLocks locks, Predicate<LockScope> coveredByCommit) {
		this.locks = locks;
		this.coveredByCommit = coveredByCommit;
	}

	@Override
	public void afterCompletion(int status) {
		Iterator<LockScope> scopes = this.locks.drain().iterator();
		while (scopes.hasNext()) {
			List<StartedRelease> started = new ArrayList<>();
			List<LockScope> group = nextGroup(scopes);
			// The wait for an earlier group limits the send queues. That for the last one
			// could only reveal a loss.
			if (!scopes.hasNext()) {
				forAll(group, this::skipUnneededConfirmation);
			}
			forAll(group, (scope) -> started.add(scope.startRelease()));
			forAll(started, this::await);
		}
		if (this.firstFailure != null) {
			ReflectionUtils.rethrowRuntimeException(this.firstFailure);
		}
	}

	private static List<LockScope> nextGroup(Iterator<LockScope> scopes) {
		List<LockScope> group = new ArrayList<>();
		int keys = 0;
		while (keys < GROUP_SIZE && scopes.hasNext()) {
			LockScope scope = scopes.next();
			group.add(scope);
			for (DefaultLockHandle lock : scope.locks()) {
				keys += lock.resources().size();
			}
		}
		return group;
	}

	/** Continue after a failure, because a skipped lock would be renewed forever. */
	private <T> void forAll(List<T> elements, Consumer<T> action) {
		for (T element : elements) {
			try {
				action.accept(element);
			}
			catch (RuntimeException | Error ex) {
				this.firstFailure = Objects.requireNonNullElse(this.firstFailure, ex);
			}
		}
	}

	private void skipUnneededConfirmation(LockScope scope) {
		if (this.coveredByCommit.test(scope)) {
			scope.skipConfirmationIfLast();
		}
	}

	private void await(StartedRelease release) {
		// Spring only logs exceptions from this callback, so store a loss for
		// the transaction to throw to the caller.
		if (release.await() instanceof LockLostException loss && release.scope().claim().guardsCommit()
				&& !this.coveredByCommit.test(release.scope())) {
			this.lateLoss = loss;
		}
	}

	/** Return a loss that the release has revealed, if any. */
	@Nullable LockLostException lateLoss() {
		return this.lateLoss;
	}

}
