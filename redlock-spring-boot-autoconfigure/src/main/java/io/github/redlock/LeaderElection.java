package io.github.redlock;

/**
 * Elects one leader among all candidates that use the same name. The leader holds an
 * automatically renewed exclusive lock on that name. A leader that loses the lock becomes
 * a candidate again after a delay. The initial delay is 500ms. If the candidate
 * repeatedly loses its leadership within 30s of being elected, the delay grows to a
 * maximum of 30s.
 * <p>
 * Instances are thread-safe. The callbacks run one at a time on a dedicated daemon thread
 * and may block. Each call of {@code onElected} is followed by exactly one call of
 * {@code onRevoked}.
 *
 * @since 0.1.0
 * @see Redlock#getLeaderElection(String, LockOptions)
 */
public interface LeaderElection extends AutoCloseable {

	/**
	 * Set the callback that runs when this candidate becomes the leader. Leadership
	 * continues after the callback returns. If leadership ends while the callback is
	 * running, the callback's thread is interrupted. If the callback throws an exception,
	 * the exception is logged and the leader steps down.
	 * <p>
	 * The {@link LockHandle} that is passed to the callback provides the
	 * {@linkplain LockHandle#fencingToken() fencing token} of this leadership term. The
	 * handle does not support {@link LockHandle#detach()}. Releasing the handle ends the
	 * leadership immediately, before {@code onRevoked} runs.
	 * @param callback receives the leader's lock
	 * @return this election
	 * @throws IllegalStateException if the callback is already set, or if the election
	 * has been started or closed
	 */
	LeaderElection onElected(LockRunnable<Exception> callback);

	/**
	 * Set the callback that runs when leadership has ended and {@code onElected} has
	 * returned. If the leader steps down, the lock is held until this callback has
	 * finished. An exception from the callback is logged. If the lock was lost, another
	 * candidate may already be the leader.
	 * @param callback stops the leader's work
	 * @return this election
	 * @throws IllegalStateException if the callback is already set, or if the election
	 * has been started or closed
	 */
	LeaderElection onRevoked(Runnable callback);

	/**
	 * Become a candidate. This method does not block, and further calls have no effect.
	 * @throws IllegalStateException if this election or its {@link Redlock} is closed
	 */
	void start();

	/**
	 * Return whether this candidate is the leader, without contacting Redis. The result
	 * is {@code false} as soon as the lock's validity ends or the leader begins to step
	 * down, even if {@code onRevoked} has not run yet.
	 * @return whether this candidate is the leader
	 */
	boolean isLeader();

	/**
	 * Withdraw from the election permanently. If this candidate is the leader, it runs
	 * {@code onRevoked} and then releases the lock. Closing the {@link Redlock} or its
	 * application context has the same effect.
	 * <p>
	 * This method waits up to one TTL for the lock to be released. If a callback is still
	 * running after that time, a warning is logged, and the lock stays held until the
	 * callback returns or the {@code Redlock} is closed. This method does not wait if it
	 * is called from a callback or from an interrupted thread. Closing an election again
	 * has no effect.
	 */
	@Override
	void close();

}
