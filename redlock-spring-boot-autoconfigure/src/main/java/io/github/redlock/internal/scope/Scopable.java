package io.github.redlock.internal.scope;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;

/**
 * A lock that can belong to a scope, such as a callback or an annotated method. The lock
 * is released when the scope ends, so the application cannot take over the lock by
 * calling {@code LockHandle.detach()}.
 */
public interface Scopable {

	/**
	 * Mark this lock as belonging to a scope, so that later calls to {@code detach()} are
	 * rejected.
	 */
	void markScoped();

	/**
	 * Release this lock in the background because the work it was acquired for never ran.
	 * The {@code holdAtLeast} option is ignored.
	 */
	void discard();

	/** Record that a transaction committed while this lock was held. */
	void markCommitted();

	/**
	 * Return the exception with which this lock's scope reports the loss of a nested
	 * lock. If a transaction has committed under this lock, the exception says so,
	 * because retrying the scope would repeat the committed work.
	 */
	LockLostException withCommitState(LockLostException loss);

	/**
	 * Call {@link #markCommitted()} if the handle implements {@code Scopable}.
	 */
	static void recordCommit(LockHandle lock) {
		if (lock instanceof Scopable scopable) {
			scopable.markCommitted();
		}
	}

	/**
	 * Mark a lock as belonging to a scope. This method has no effect on handles that do
	 * not implement {@code Scopable}, such as mocks.
	 * @param lock the lock handle
	 * @param <T> the type of the handle
	 * @return the same handle
	 */
	static <T> T mark(T lock) {
		if (lock instanceof Scopable scopable) {
			scopable.markScoped();
		}
		return lock;
	}

}
