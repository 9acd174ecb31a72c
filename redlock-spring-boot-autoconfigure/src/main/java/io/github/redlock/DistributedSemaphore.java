package io.github.redlock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.internal.options.LockRules;
import org.jspecify.annotations.Nullable;

/**
 * A semaphore that limits the number of concurrent holders across all instances.
 * <pre>{@code
 * try (LockHandle permit = redlock.getSemaphore("partner", 5).acquire()) {
 *     partner.call();
 * }
 * }</pre>
 * <p>
 * Each acquisition takes a separate permit, even if the calling thread already holds a
 * permit. A permit is represented by a {@link LockHandle}, which any thread can release.
 * The permit is renewed until it is released, and it expires after its TTL if the process
 * dies. Permits are granted in the order in which they were requested. They have no
 * fencing token. Only the permit of a callback is visible through {@link CurrentLock} and
 * can be reentered.
 * <p>
 * Instances are immutable and thread-safe.
 *
 * @since 0.1.0
 * @see Redlock#getSemaphore(String, int, LockOptions)
 */
public final class DistributedSemaphore {

	private final Redlock redlock;

	private final String name;

	private final LockOptions options;

	DistributedSemaphore(Redlock redlock, String name, int permits, LockOptions options) {
		if (options.permits().orElse(permits) != permits || options.mode().orElse(null) == LockMode.READ) {
			throw new IllegalArgumentException("The options conflict with a semaphore of " + permits
					+ " permits; remove 'mode' and 'permits' from the options");
		}
		this.redlock = redlock;
		this.name = LockRules.require("name", name, LockRules::resource);
		this.options = LockRules.renewedByDefault(options, redlock)
			.toBuilder()
			.permits(permits)
			.waitTime(options.waitTime().orElse(LockRules.FOREVER))
			.build();
	}

	/**
	 * Acquire a permit. This method waits indefinitely, even during an outage, unless the
	 * options of this semaphore specify a wait time or
	 * {@link LockOptions.Builder#failFastAfter failFastAfter} is set.
	 * @return the permit
	 * @throws LockNotAcquiredException if the wait time elapses, the client is closed, or
	 * the thread is interrupted, in which case its interrupt flag remains set
	 */
	public LockHandle acquire() {
		return this.redlock.acquire(this.name, this.options);
	}

	/**
	 * Acquire a permit without blocking. Canceling the future ends the wait.
	 * @return a future that completes with the permit, or exceptionally as described for
	 * {@link #acquire()}
	 */
	public CompletableFuture<LockHandle> acquireAsync() {
		return this.redlock.acquireAsync(this.name, this.options);
	}

	/**
	 * Acquire a permit if one is available now.
	 * @return the permit, or empty if all permits are in use or reserved for waiters
	 * @throws LockNotAcquiredException if the acquisition fails for a reason other than
	 * contention, such as a missing quorum
	 */
	public Optional<LockHandle> tryAcquire() {
		return this.redlock.tryAcquire(this.name,
				this.options.toBuilder().waitTime(Duration.ZERO).interruptible(false).build());
	}

	/**
	 * Acquire a permit if one becomes available within the given time.
	 * @param waitTime the maximum time to wait, zero or more
	 * @return the permit, or empty if none became available
	 * @throws LockNotAcquiredException if the acquisition fails for a reason other than
	 * contention, such as a missing quorum or an interrupt
	 */
	public Optional<LockHandle> tryAcquire(Duration waitTime) {
		return this.redlock.tryAcquire(this.name, this.options.toBuilder().waitTime(waitTime).build());
	}

	/**
	 * Acquire a permit without blocking if one becomes available within the given time.
	 * Canceling the future ends the wait.
	 * @param waitTime the maximum time to wait, zero or more
	 * @return a future that completes with the result or the exception of
	 * {@link #tryAcquire(Duration)}
	 */
	public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(Duration waitTime) {
		return this.redlock.tryAcquireAsync(this.name, this.options.toBuilder().waitTime(waitTime).build());
	}

	/**
	 * Run a callback without a result under a permit. See {@link #using(LockCallback)}.
	 * @param callback the work
	 * @param <X> the exception that the callback may throw
	 * @throws X if the callback throws it
	 */
	public <X extends Throwable> void run(LockRunnable<X> callback) throws X {
		this.redlock.run(this.name, this.options, callback);
	}

	/**
	 * Compute a result under a permit, which is released afterwards. This method waits
	 * like {@link #acquire()}. A nested call on the same thread reenters the permit.
	 * @param callback the work
	 * @param <T> the result type
	 * @param <X> the exception that the callback may throw
	 * @return the result of the callback
	 * @throws X if the callback throws it
	 * @throws LockNotAcquiredException if no permit was acquired; the callback did not
	 * run
	 * @throws LockLostException if the permit was lost while the callback ran
	 */
	public <T extends @Nullable Object, X extends Throwable> T using(LockCallback<T, X> callback) throws X {
		return this.redlock.using(this.name, this.options, callback);
	}

	/**
	 * Run an asynchronous callback under a permit, without blocking.
	 * @param callback the work
	 * @param <T> the result type
	 * @return a future that completes after the release, as described for
	 * {@link Redlock#usingAsync(java.util.Collection, LockOptions, AsyncLockCallback)}
	 */
	public <T> CompletableFuture<T> usingAsync(AsyncLockCallback<T> callback) {
		return this.redlock.usingAsync(this.name, this.options, callback);
	}

	/**
	 * Return the number of unused permits, for monitoring. This method queries the nodes,
	 * and the result can be out of date immediately.
	 * @return the number of permits that no instance holds; 0 while the resource is
	 * locked exclusively or for reading
	 * @throws RedlockException if no quorum of nodes responds
	 */
	public int availablePermits() {
		int permits = this.options.permits().orElseThrow();
		return this.redlock.inspect(this.name)
			.map((info) -> (info.permits() == 0) ? 0 : Math.max(permits - info.permits(), 0))
			.orElse(permits);
	}

}
