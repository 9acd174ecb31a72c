package io.github.redlock.internal.lock;

import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

import io.github.redlock.AsyncLockCallback;
import io.github.redlock.LockCallback;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockException;
import io.github.redlock.internal.scope.HeldLock;
import io.github.redlock.internal.scope.Scopable;
import io.github.redlock.internal.scope.ThreadHold;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a callback under a lock and releases the lock when the callback returns or throws.
 * An exception from the callback is propagated. If the lock was also lost or its release
 * was not confirmed, that failure is attached as a suppressed exception.
 */
final class ScopedCallbacks {

	private static final Logger logger = LoggerFactory.getLogger(ScopedCallbacks.class);

	private ScopedCallbacks() {
	}

	/**
	 * Run a callback on the current thread, and then exit the given {@link ThreadHold}.
	 * Exiting releases the lock unless an outer scope still holds the lock.
	 * @throws LockLostException if the lock was lost while the callback was running
	 */
	static <T extends @Nullable Object, X extends Throwable> T run(LockCallback<T, X> callback, ThreadHold hold)
			throws X {
		T result;
		try {
			hold.bind(null);
			result = callback.call(Scopable.mark(hold.locks().get(0)));
		}
		catch (Throwable ex) {
			attach(hold.exit(HeldLock::release), ex);
			if (ex instanceof LockLostException loss && hold.locks().get(0) instanceof Scopable lock) {
				throw lock.withCommitState(loss);
			}
			throw ex;
		}
		if (hold.exit(HeldLock::release) instanceof LockLostException loss) {
			throw loss;
		}
		return result;
	}

	private static void attach(@Nullable RedlockException problem, Throwable error) {
		// Do not attach a loss that the callback has already thrown. Compare the causes
		// too, because each report of a loss is a new exception that wraps the original
		// one.
		if (problem != null && !problem.equals(error) && !problem.equals(error.getCause())
				&& !(error instanceof LockLostException && Objects.equals(problem.getCause(), error.getCause()))) {
			error.addSuppressed(problem);
		}
	}

	/**
	 * Start an asynchronous callback if the acquisition has succeeded.
	 * @param future the future to complete with the callback's result after the lock is
	 * released. Canceling this future also cancels the stage that the callback returned.
	 */
	static <T> void start(Redlock redlock, AsyncLockCallback<T> callback, Acquisition ended,
			CompletableFuture<T> future) {
		try {
			DefaultLockHandle lock = ended.lockOrThrow();
			if (future.isDone()) {
				lock.discard();
			}
			else {
				start(redlock, callback, lock, future);
			}
		}
		catch (LockNotAcquiredException ex) {
			future.completeExceptionally(ex);
		}
	}

	private static <T> void start(Redlock redlock, AsyncLockCallback<T> callback, DefaultLockHandle lock,
			CompletableFuture<T> future) {
		lock.markScoped();
		CompletionStage<T> stage;
		Runnable unbind = HeldLock.pushAll((outer) -> new HeldLock(redlock, lock, true, outer));
		try {
			stage = Objects.requireNonNull(callback.call(lock),
					"The callback must return a CompletionStage, but returned null");
		}
		catch (Throwable ex) {
			stage = CompletableFuture.failedFuture(ex);
		}
		unbind.run();
		stage.handle((result, error) -> lock.releaseThen((problem) -> end(lock, future, result, error,
				(problem instanceof LockLostException lost && error == null) ? lock.forCaller(lost) : problem)));
		cancelWith(future, stage);
	}

	private static void cancelWith(CompletionStage<?> future, CompletionStage<?> callback) {
		future.whenComplete((result, error) -> {
			if (error instanceof CancellationException) {
				try {
					callback.toCompletableFuture().cancel(true);
				}
				catch (UnsupportedOperationException ex) {
					logger.debug(
							"The stage of the callback cannot be canceled; the lock is released when the stage completes",
							ex);
				}
			}
		});
	}

	private static <T> boolean end(Scopable lock, CompletableFuture<T> future, T result, @Nullable Throwable error,
			@Nullable RedlockException problem) {
		if (error != null) {
			Throwable cause = (error instanceof CompletionException && error.getCause() != null) ? error.getCause()
					: error;
			attach(problem, cause);
			return future
				.completeExceptionally((cause instanceof LockLostException loss) ? lock.withCommitState(loss) : cause);
		}
		return (problem instanceof LockLostException) ? future.completeExceptionally(problem) : future.complete(result);
	}

}
