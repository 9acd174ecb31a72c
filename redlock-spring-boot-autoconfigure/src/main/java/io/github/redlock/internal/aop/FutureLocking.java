package io.github.redlock.internal.aop;

import java.util.List;
import java.util.concurrent.CompletableFuture;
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
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.scope.HeldLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles one call of a locked method that returns a future. The caller receives a
 * separate future, which completes after the locks are released. Canceling the caller's
 * future cancels the pending lock acquisition. If the method has already run, the future
 * that the method returned is canceled instead.
 */
final class FutureLocking {

	private static final Logger logger = LoggerFactory.getLogger(FutureLocking.class);

	private final LockedCall call;

	private final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();

	private volatile @Nullable Future<?> work;

	private volatile boolean lost;

	private FutureLocking(LockedCall call) {
		this.call = call;
	}

	/**
	 * Acquire or reenter the locks and then run the method.
	 * @return the future to return to the caller of the locked method
	 */
	static CompletableFuture<@Nullable Object> run(LockedCall call) {
		FutureLocking locking = new FutureLocking(call);
		CompletionStage<@Nullable Object> unused = FutureLocking
			.<@Nullable Object>then(locking.advance(), Runnable::run, locking::release)
			.whenComplete(locking::complete);
		locking.whenEnded(locking::cancelWork);
		return locking.result;
	}

	/** Acquire the next lock, or run the method if all locks are held. */
	private CompletionStage<@Nullable Object> advance() {
		try {
			LockClaim claim = this.call.next();
			if (claim == null) {
				cancelWhenLost(this.call.locks(LockLossPolicy.INTERRUPT));
				return follow(LossInterrupt.watch(this.call, this.call::proceed));
			}
			CompletableFuture<LockHandle> acquisition = claim.acquireAsync();
			whenEnded(() -> acquisition.cancel(false));
			// Never run the method on the caller's thread, even if the lock is granted
			// immediately. The method could deadlock there by waiting for something that
			// the caller only does after the call returns.
			return then(acquisition, acquisition.defaultExecutor(), (lock, error) -> acquired(claim, lock, error));
		}
		catch (Throwable ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	private CompletionStage<@Nullable Object> acquired(LockClaim claim, @Nullable LockHandle lock,
			@Nullable Throwable error) throws Throwable {
		if (error instanceof LockNotAcquiredException notAcquired) {
			return follow(this.call.notAcquired(claim, notAcquired));
		}
		if (error != null) {
			throw error;
		}
		this.call.acquired(claim, LockClaim.stubbed(lock, "acquireAsync; the method was not run"));
		return this.result.isDone() ? this.result : advance();
	}

	private CompletionStage<@Nullable Object> release(@Nullable Object value, @Nullable Throwable error) {
		return FutureLocking.<@Nullable Throwable>then(this.call.releaseAsync(error), Runnable::run,
				(outcome, failure) -> {
					Throwable thrown = (failure != null) ? failure : outcome;
					if (thrown != null) {
						throw thrown;
					}
					return CompletableFuture.completedFuture(value);
				});
	}

	private void complete(@Nullable Object value, @Nullable Throwable error) {
		this.call.close();
		if (error != null) {
			this.result.completeExceptionally(LockedCall.cause(error));
		}
		else {
			this.result.complete(value);
		}
	}

	private void whenEnded(Runnable action) {
		CompletionStage<@Nullable Object> end = this.result;
		end.whenComplete((value, error) -> action.run());
	}

	private void cancelWhenLost(List<LockHandle> locks) {
		if (!locks.isEmpty()) {
			LossWatch watch = new LossWatch(locks, () -> {
				this.lost = true;
				cancelWork();
			});
			whenEnded(watch::end);
		}
	}

	/**
	 * Return a stage that completes when the given future completes. A plain
	 * {@link Future} does not support callbacks, so in that case the current thread
	 * blocks until the future completes.
	 */
	private CompletionStage<@Nullable Object> follow(@Nullable Object returned) throws Throwable {
		this.work = (returned instanceof Future<?> future) ? future : null;
		cancelWork();
		if (returned instanceof CompletionStage<?> stage) {
			return stage.thenApply((value) -> value);
		}
		if (returned instanceof Future<?> future) {
			return CompletableFuture.completedFuture(await(future, this.call.locks(LockLossPolicy.values())));
		}
		throw new IllegalStateException(this.call.method() + " returned null instead of a future");
	}

	/**
	 * Wait for a future to complete. As long as the given locks are valid, the thread
	 * keeps waiting even if it is interrupted, because the asynchronous work is still
	 * running and needs the locks. The thread's interrupt flag is restored when the wait
	 * ends.
	 * @throws LockLostException if the thread was interrupted and a lock is no longer
	 * valid
	 */
	static @Nullable Object await(Future<?> future, List<LockHandle> locks) throws Throwable {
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
					logger.debug("Interrupted while waiting for {}; holding the lock until it completes", future);
				}
				if (locks.isEmpty()) {
					throw new InterruptedException("Interrupted while waiting for a fallback");
				}
				locks.stream().filter((lock) -> !lock.isValid()).findFirst().ifPresent((lock) -> {
					throw HeldLock.loss(lock);
				});
			}
		}
		catch (ExecutionException ex) {
			throw LockedCall.cause(ex);
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	/**
	 * If the caller has canceled the call or a lock has been lost, cancel the future that
	 * the locked method returned. The cancellation or loss can happen before that future
	 * exists, so this check also runs when the locked method returns.
	 */
	private void cancelWork() {
		Future<?> work = this.work;
		if (work != null && (this.lost || this.result.isCancelled())) {
			try {
				work.cancel(true);
			}
			catch (RuntimeException ex) {
				logger.debug("Failed to cancel the method's future; the lock will be released when it completes", ex);
			}
		}
	}

	/**
	 * Run the given step after the given stage completes, either normally or
	 * exceptionally.
	 */
	private static <T extends @Nullable Object> CompletionStage<@Nullable Object> then(CompletionStage<T> stage,
			Executor executor, Step<T> step) {
		return stage.handleAsync((value, error) -> {
			try {
				return step.run(value, (error != null) ? LockedCall.cause(error) : null);
			}
			catch (Throwable ex) {
				return CompletableFuture.<@Nullable Object>failedFuture(ex);
			}
		}, executor).thenCompose(Function.identity());
	}

	@FunctionalInterface
	private interface Step<T extends @Nullable Object> {

		CompletionStage<@Nullable Object> run(@Nullable T value, @Nullable Throwable error) throws Throwable;

	}

}
