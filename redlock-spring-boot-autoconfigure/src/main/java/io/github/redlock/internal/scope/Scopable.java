package io.github.redlock.internal.scope;

/**
 * A lock that can belong to a scope, such as a callback or an annotated method. The scope
 * releases the lock when it ends, so the lock cannot be detached.
 */
public interface Scopable {

	/** Reject all later attempts to detach this lock. */
	void markScoped();

	/** Release an unused lock without waiting, and ignore {@code holdAtLeast}. */
	void discard();

	/** Record that a transaction has committed under this lock. */
	void markCommitted();

	/**
	 * Mark a lock as scoped. Has no effect on other objects, such as mocks.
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
