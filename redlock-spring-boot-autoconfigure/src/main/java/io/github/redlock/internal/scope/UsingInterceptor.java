package io.github.redlock.internal.scope;

import java.util.concurrent.CompletableFuture;

import io.github.redlock.AsyncLockCallback;
import io.github.redlock.LockCallback;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import org.jspecify.annotations.Nullable;

/**
 * Internal hook that wraps {@link Redlock#using} and {@link Redlock#usingAsync} in an
 * observation, so that the core does not depend on Micrometer. Implementations must be
 * thread-safe and must run the block exactly once, on the calling thread.
 *
 * @since 0.1.0
 */
public interface UsingInterceptor {

	/**
	 * Run a block on this thread.
	 * @param options the options of the call
	 * @param callback the routine of the caller
	 * @param block acquires the lock, runs the routine that it is given, and releases
	 * @param <T> what the routine returns
	 * @param <X> what the routine may throw
	 * @return the result of the block
	 * @throws X whatever the routine throws
	 */
	<T extends @Nullable Object, X extends Throwable> T using(LockOptions options, LockCallback<T, X> callback,
			Block<T, X> block) throws X;

	/**
	 * Start a block.
	 * @param options the options of the call
	 * @param callback the routine of the caller
	 * @param block acquires the lock, starts the routine that it is given, and releases
	 * when that has ended
	 * @param <T> what the routine completes with
	 * @return the future of the block: the caller cancels that one
	 */
	<T> CompletableFuture<T> usingAsync(LockOptions options, AsyncLockCallback<T> callback, AsyncBlock<T> block);

	/**
	 * A block that is still to be run.
	 *
	 * @param <T> what the routine returns
	 * @param <X> what the routine may throw
	 */
	@FunctionalInterface
	interface Block<T extends @Nullable Object, X extends Throwable> {

		/**
		 * Run.
		 * @param routine what runs under the lock
		 * @return its result
		 * @throws X whatever the routine throws
		 */
		T run(LockCallback<T, X> routine) throws X;

	}

	/**
	 * A block that is still to be started.
	 *
	 * @param <T> what the routine completes with
	 */
	@FunctionalInterface
	interface AsyncBlock<T> {

		/**
		 * Start.
		 * @param routine what runs under the lock
		 * @return the end of the block
		 */
		CompletableFuture<T> start(AsyncLockCallback<T> routine);

	}

}
