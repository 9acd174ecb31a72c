package io.github.redlock.aop;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockReleaseException;
import io.github.redlock.RedlockException;
import io.github.redlock.internal.concurrent.Scopable;
import io.github.redlock.spi.HeldLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call of a locked method that returns a future. The caller's future completes after
 * the release; to cancel it cancels the waiting or the work.
 */
final class FutureLocking {

	private static final Logger logger = LoggerFactory.getLogger(FutureLocking.class);

	private static final Executor SAME_THREAD = Runnable::run;

	private final LockedCall call;

	private final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();

	private volatile @Nullable Future<?> work;

	private volatile boolean lost;

	private FutureLocking(LockedCall call) {
		this.call = call;
	}

	/**
	 * Begin to acquire, and run the method once that has succeeded; or run it under locks
	 * that are held already.
	 * @return the caller's future
	 */
	static CompletableFuture<@Nullable Object> run(LockedCall call) {
		FutureLocking locking = new FutureLocking(call);
		List<LockHandle> outer = call.outer();
		if (call.joins(outer)) {
			return locking.join(outer);
		}
		CompletableFuture<LockHandle> acquisition = call.acquireAsync();
		locking.whenEnded(() -> acquisition.cancel(false));
		// Never run the method on the caller's thread, even if the lock is granted at
		// once: the method may wait for what the caller does next.
		return locking.endWith(then(acquisition, acquisition.defaultExecutor(), locking::acquired));
	}

	private CompletableFuture<@Nullable Object> join(List<LockHandle> outer) {
		Runnable end = KeptLock.join(outer);
		outer.forEach(this::cancelWhenLost);
		return endWith(FutureLocking.<@Nullable Object>then(start(outer.get(0)), SAME_THREAD, (value, error) -> {
			try {
				return end(value, this.call.outcomeOfJoined(outer, error));
			}
			finally {
				end.run();
			}
		}));
	}

	/**
	 * Complete the caller's future with the last step. If the caller completes it before,
	 * nobody waits for the work any more.
	 */
	private CompletableFuture<@Nullable Object> endWith(CompletionStage<@Nullable Object> last) {
		last.whenComplete((value, error) -> {
			if (error != null) {
				this.result.completeExceptionally(cause(error));
			}
			else {
				this.result.complete(value);
			}
		});
		whenEnded(this::cancelWork);
		return this.result;
	}

	private void whenEnded(Runnable action) {
		CompletionStage<@Nullable Object> end = this.result;
		end.whenComplete((value, error) -> action.run());
	}

	private void cancelWhenLost(LockHandle lock) {
		if (this.call.isInterruptedOnLoss()) {
			LossWatch watch = new LossWatch(lock, () -> {
				this.lost = true;
				cancelWork();
			});
			whenEnded(watch::end);
		}
	}

	private CompletionStage<@Nullable Object> acquired(@Nullable LockHandle granted, @Nullable Throwable error)
			throws Throwable {
		if (error instanceof LockNotAcquiredException notAcquired) {
			return follow(this.call.instead(notAcquired), null);
		}
		if (error != null) {
			throw error;
		}
		LockHandle lock = LockedCall.stubbed(granted, "acquireAsync; the method was not run");
		if (this.result.isDone()) {
			HeldLock.releaseInBackground(lock);
			return this.result;
		}
		this.call.section().acquired(Scopable.mark(lock));
		cancelWhenLost(lock);
		return FutureLocking.<@Nullable Object>then(start(lock), SAME_THREAD,
				(value, failure) -> release(lock, value, failure));
	}

	private CompletionStage<@Nullable Object> start(LockHandle lock) {
		try {
			return follow(LossInterrupt.watch(this.call, lock, () -> this.call.proceed(lock)), lock);
		}
		catch (Throwable ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	/**
	 * Follow a future to its end. One that is no stage cannot call back, and is waited
	 * for on this thread, which may be blocked.
	 */
	private CompletionStage<@Nullable Object> follow(@Nullable Object returned, @Nullable LockHandle lock)
			throws Throwable {
		this.work = (returned instanceof Future<?> future) ? future : null;
		cancelWork();
		if (returned instanceof CompletionStage<?> stage) {
			return stage.thenApply((value) -> value);
		}
		if (returned instanceof Future<?> future) {
			return CompletableFuture.completedFuture(await(future, lock));
		}
		throw new IllegalStateException(
				new LockedMethod(this.call.attributes().method()) + " returned null instead of a future");
	}

	/**
	 * Wait until a future completes. An interrupt does not end the waiting as long as the
	 * lock is valid, because the work goes on and needs it; the interrupt flag is set
	 * again.
	 * @param lock {@code null} if the work has none
	 * @throws LockLostException if this thread was interrupted, and the lock is over
	 */
	static @Nullable Object await(Future<?> future, @Nullable LockHandle lock) throws Throwable {
		boolean interrupted = false;
		try {
			while (true) {
				try {
					return interrupted ? future.get(1, TimeUnit.SECONDS) : future.get();
				}
				catch (InterruptedException ex) {
					interrupted = true;
				}
				catch (TimeoutException ex) {
					logger.debug("Interrupted, but the work behind {} goes on under its lock", future);
				}
				if (lock == null) {
					throw new InterruptedException("interrupted while waiting for work without a lock");
				}
				if (!lock.isValid()) {
					throw HeldLock.loss(lock);
				}
			}
		}
		catch (ExecutionException ex) {
			throw cause(ex);
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	private CompletionStage<@Nullable Object> release(LockHandle lock, @Nullable Object value,
			@Nullable Throwable error) {
		String call = "releaseAsync, after the method was run";
		return then(LockedCall.stubbed(lock.releaseAsync(), call), SAME_THREAD, (wasValid, failure) -> {
			RedlockException problem = (failure instanceof LockReleaseException unconfirmed) ? unconfirmed : null;
			if (failure == null && !LockedCall.stubbed(wasValid, call)) {
				problem = HeldLock.loss(lock);
			}
			return end(value, this.call.outcome(error, problem));
		});
	}

	/**
	 * Cancel the work if the caller has cancelled its future or the lock is lost. Called
	 * after each of these events and after the start of the work, so that the last of
	 * them sees the others.
	 */
	private void cancelWork() {
		Future<?> work = this.work;
		if (work != null && (this.lost || this.result.isCancelled())) {
			try {
				work.cancel(true);
			}
			catch (RuntimeException ex) {
				logger.debug("The work cannot be cancelled; its lock is released when it ends", ex);
			}
		}
	}

	private static CompletionStage<@Nullable Object> end(@Nullable Object value, @Nullable Throwable outcome)
			throws Throwable {
		if (outcome != null) {
			throw outcome;
		}
		return CompletableFuture.completedFuture(value);
	}

	/**
	 * Go on when a stage has ended, in one way or the other.
	 */
	private static <T extends @Nullable Object> CompletionStage<@Nullable Object> then(CompletionStage<T> stage,
			Executor executor, Step<T> step) {
		return stage.handleAsync((value, error) -> {
			try {
				return step.run(value, (error != null) ? cause(error) : null);
			}
			catch (Throwable ex) {
				return CompletableFuture.<@Nullable Object>failedFuture(ex);
			}
		}, executor).thenCompose(Function.identity());
	}

	private static Throwable cause(Throwable error) {
		boolean wrapped = error instanceof CompletionException || error instanceof ExecutionException;
		return (wrapped && error.getCause() != null) ? error.getCause() : error;
	}

	/**
	 * What comes after a stage, with its value or its error.
	 *
	 * @param <T> the type of the value
	 */
	@FunctionalInterface
	private interface Step<T extends @Nullable Object> {

		CompletionStage<@Nullable Object> run(@Nullable T value, @Nullable Throwable error) throws Throwable;

	}

}
