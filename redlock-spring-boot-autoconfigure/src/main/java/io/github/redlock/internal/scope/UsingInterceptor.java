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
 */
public interface UsingInterceptor {

	/**
	 * Intercept a blocking call and return the result of the block.
	 */
	<T extends @Nullable Object, X extends Throwable> T using(LockOptions options, LockCallback<T, X> callback,
			Block<T, X> block) throws X;

	/**
	 * Intercept an asynchronous call. Implementations must return the future of the block
	 * itself, so that the caller can cancel it.
	 */
	<T> CompletableFuture<T> usingAsync(LockOptions options, AsyncLockCallback<T> callback, AsyncBlock<T> block);

	/**
	 * Acquires the lock, runs the given callback and releases the lock.
	 */
	@FunctionalInterface
	interface Block<T extends @Nullable Object, X extends Throwable> {

		T run(LockCallback<T, X> callback) throws X;

	}

	/**
	 * Acquires the lock, starts the given callback and releases the lock when the
	 * callback's stage completes.
	 */
	@FunctionalInterface
	interface AsyncBlock<T> {

		CompletableFuture<T> start(AsyncLockCallback<T> callback);

	}

}
