package io.github.redlock.internal.aop;

import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.scope.HeldLock;
import io.github.redlock.internal.scope.ThreadHold;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps a lock after the locked method has returned, until the caller's transaction
 * completes. This ensures that the next lock holder sees the committed data. In the
 * meantime, blocking calls on the same thread reenter the lock.
 *
 * @param hold the {@link ThreadHold} to end when the transaction completes, or
 * {@code null} if an earlier call has already passed the same locks to a transaction
 * @param required the locks whose loss prevents the commit
 */
record TransactionBoundLock(@Nullable ThreadHold hold,
		List<LockHandle> required) implements TransactionSynchronization {

	/**
	 * Keep the locks of the given {@link ThreadHold} until the current thread's
	 * transaction completes.
	 * @return {@code false} if there is no transaction, or if a transaction already keeps
	 * the locks
	 */
	static boolean keep(ThreadHold hold, LockLossPolicy onLost) {
		if (!TransactionSynchronizationManager.isActualTransactionActive()
				|| !TransactionSynchronizationManager.isSynchronizationActive()) {
			return false;
		}
		// Register a synchronization even if an earlier call already keeps the locks,
		// because that call may have used a different transaction or loss policy. Spring
		// stores equal synchronizations only once.
		boolean kept = hold.keep();
		TransactionSynchronizationManager.registerSynchronization(new TransactionBoundLock(kept ? hold : null,
				(onLost != LockLossPolicy.LOG) ? hold.locks() : List.of()));
		return kept;
	}

	/**
	 * Return the locks whose loss prevents the commit of the current thread's
	 * transaction. Transaction synchronization must be active.
	 */
	static List<LockHandle> requiredLocks() {
		return TransactionSynchronizationManager.getSynchronizations()
			.stream()
			.flatMap((each) -> (each instanceof TransactionBoundLock bound) ? bound.required.stream() : Stream.empty())
			.toList();
	}

	static void ensureNotLost(List<LockHandle> locks) {
		for (LockHandle lock : locks) {
			if (HeldLock.isLost(lock)) {
				throw HeldLock.loss(lock);
			}
		}
	}

	@Override
	public void beforeCommit(boolean readOnly) {
		ensureNotLost(this.required);
	}

	@Override
	public void afterCompletion(int status) {
		if (this.hold != null) {
			// Spring ignores exceptions from this callback, so the transaction guard
			// reports a loss to the caller instead.
			this.hold.exit(HeldLock::release);
		}
	}

}
