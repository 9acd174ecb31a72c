package io.github.redlock.internal.aop;

import io.github.redlock.LockHandle;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.scope.HeldLock;
import io.github.redlock.internal.scope.ThreadHold;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the lock of a method that has returned until the caller's transaction completes,
 * so that the next holder sees the committed data. Later blocking calls on the thread
 * reenter the lock.
 *
 * @param hold the hold of the method
 * @param onLost whether a loss prevents the commit
 */
record TransactionBoundLock(ThreadHold hold, LockLossPolicy onLost) implements TransactionSynchronization {

	/**
	 * Pass a hold to the transaction of the current thread.
	 * @return {@code false} if there is no transaction or the lock is already kept
	 */
	static boolean keep(ThreadHold hold, LockLossPolicy onLost) {
		if (!TransactionSynchronizationManager.isActualTransactionActive()
				|| !TransactionSynchronizationManager.isSynchronizationActive() || !hold.keep()) {
			return false;
		}
		TransactionSynchronizationManager.registerSynchronization(new TransactionBoundLock(hold, onLost));
		return true;
	}

	@Override
	public void beforeCommit(boolean readOnly) {
		for (LockHandle lock : this.hold.locks()) {
			if (this.onLost != LockLossPolicy.LOG && HeldLock.isLost(lock)) {
				throw HeldLock.loss(lock);
			}
		}
	}

	@Override
	public void afterCompletion(int status) {
		// The transaction has completed, so a failure is only logged and published.
		this.hold.exit(HeldLock::release);
	}

}
