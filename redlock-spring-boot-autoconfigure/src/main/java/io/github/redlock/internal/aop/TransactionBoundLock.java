package io.github.redlock.internal.aop;

import java.util.List;

import io.github.redlock.LockHandle;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.scope.HeldLock;
import io.github.redlock.internal.scope.ThreadHold;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the lock of a method that has returned until the caller's transaction completes,
 * so that the next holder sees the committed data. Later blocking calls on the thread
 * reenter the lock.
 *
 * @param hold the hold to end, or {@code null} if an earlier call keeps the locks
 * @param required the locks whose loss prevents the commit
 */
record TransactionBoundLock(@Nullable ThreadHold hold,
		List<LockHandle> required) implements TransactionSynchronization {

	/**
	 * Pass a hold to the transaction of the current thread.
	 * @return {@code false} if there is no transaction or the lock is already kept
	 */
	static boolean keep(ThreadHold hold, LockLossPolicy onLost) {
		if (!TransactionSynchronizationManager.isActualTransactionActive()
				|| !TransactionSynchronizationManager.isSynchronizationActive()) {
			return false;
		}
		// The earlier call may have had another transaction or loss policy, so every call
		// registers a check. Equal synchronizations are stored only once.
		boolean kept = hold.keep();
		TransactionSynchronizationManager.registerSynchronization(new TransactionBoundLock(kept ? hold : null,
				(onLost != LockLossPolicy.LOG) ? hold.locks() : List.of()));
		return kept;
	}

	@Override
	public void beforeCommit(boolean readOnly) {
		for (LockHandle lock : this.required) {
			if (HeldLock.isLost(lock)) {
				throw HeldLock.loss(lock);
			}
		}
	}

	@Override
	public void afterCompletion(int status) {
		if (this.hold != null) {
			// The transaction has completed, so a failure is only logged and published.
			this.hold.exit(HeldLock::release);
		}
	}

}
