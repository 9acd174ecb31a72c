package io.github.redlock.internal.scope;

import java.util.concurrent.CompletableFuture;

import io.github.redlock.AsyncLockCallback;
import io.github.redlock.LockCallback;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import org.jspecify.annotations.Nullable;

/**
 * Internal hook that wraps {@link Redlock#using} and {@link Redlock#usingAsync} in a
 * Micrometer observation. The hook keeps the core locking code independent of Micrometer.
 * Implementations must be thread-safe. They must run the given {@link Block} or
 * {@link AsyncBlock} exactly once, on the calling thread.
 */
public interface UsingInterceptor {

	/**
	 * Intercept a call to {@link Redlock#using} and return the result of the given
	 * {@link Block}.
	 */
	<T extends @Nullable Object, X extends Throwable> T using(LockOptions options, LockCallback<T, X> callback,
			Block<T, X> block) throws X;

	/**
	 * Intercept a call to {@link Redlock#usingAsync}. Implementations must return the
	 * same future that the given {@link AsyncBlock} returns, so that the caller can
	 * cancel that future.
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
