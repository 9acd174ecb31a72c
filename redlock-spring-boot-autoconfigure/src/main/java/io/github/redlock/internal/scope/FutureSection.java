/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Supplier;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.core.concurrent.Futures;
import io.github.redlock.internal.core.event.LockObservation.Work;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link CriticalSection} whose work returns a future. The caller receives a
 * separate future, which completes after the locks are released.
 *
 * @param <T> the result type
 */
public final class FutureSection<T extends @Nullable Object> {

	private static final Logger logger = LoggerFactory.getLogger(FutureSection.class);

	private final CriticalSection section;

	private final CompletableFuture<T> result = new CompletableFuture<>();

	/** Completes when the future of the work must be canceled. */
	private final CompletableFuture<Boolean> cancellation = new CompletableFuture<>();

	private volatile @Nullable LossWatch watch;

	public FutureSection(CriticalSection section) {
		this.section = section;
	}

	/**
	 * Acquire the locks and then start the work on the callback executor. If the caller
	 * completes the returned future before the work starts, the work does not run. See
	 * {@link CriticalSection#cancel} for a later cancellation.
	 * @param fallback provides the result if a lock is not acquired
	 * @param starter wraps the call that starts the work or the fallback
	 */
	public CompletableFuture<T> run(Work<CompletionStage<T>, Throwable> work, Fallback<CompletionStage<T>> fallback,
			Starter<T> starter) {
		// Never run the work on the caller's thread, even if the lock is granted
		// immediately. If the work waits for something that the caller does only after
		// this method returns, the thread would wait for itself.
		var _ = this.section.enterAsync(LockScope::acquireAsync)
			.<CompletionStage<T>>handleAsync((_, error) -> starter.start(() -> begin(error, work, fallback)))
			.<T>thenCompose((stage) -> stage)
			.whenComplete(this::finish);
		var _ = this.result.whenComplete((_, _) -> {
			if (this.result.isCancelled()) {
				this.section.cancel(this::cancelWork);
			}
			else {
				this.section.closeUnlessStarted();
			}
		});
		return this.result;
	}

	private CompletionStage<T> begin(@Nullable Throwable failure, Work<CompletionStage<T>, Throwable> work,
			Fallback<CompletionStage<T>> fallback) {
		CompletableFuture<T> ended = new CompletableFuture<>();
		try {
			if (failure != null && !(Futures.cause(failure) instanceof LockNotAcquiredException)) {
				throw failure;
			}
			CompletionStage<T> stage = (failure == null) ? invoke(work)
					: fallback.apply((LockNotAcquiredException) Futures.cause(failure));
			stage.whenComplete((value, error) -> {
				if (error != null) {
					// The transactions of a future or a fallback have not seen the lock.
					RetryEvidence.forbidRetry(error);
				}
				complete(ended, value, error);
			});
			if (stage instanceof Future<?> future) {
				cancelWithWork(future);
			}
		}
		catch (Throwable ex) {
			ended.completeExceptionally(ex);
		}
		return ended;
	}

	private CompletionStage<T> invoke(Work<CompletionStage<T>, Throwable> work) throws Throwable {
		List<LockHandle> interrupting = this.section.locks(LockLossPolicy.INTERRUPT);
		if (!interrupting.isEmpty()) {
			this.watch = new LossWatch(interrupting, this::cancelWork);
		}
		return LossInterrupt.<CompletionStage<T>, Throwable>watch(interrupting,
				() -> this.section.<CompletionStage<T>, Throwable>invoke(work));
	}

	/** Cancel the given future if the work is canceled, now or later. */
	public void cancelWithWork(Future<?> future) {
		var _ = this.cancellation.thenRun(() -> {
			try {
				future.cancel(true);
			}
			catch (RuntimeException ex) {
				logger.debug("Failed to cancel the future of locked work", ex);
			}
		});
	}

	private void cancelWork() {
		this.cancellation.complete(true);
	}

	private void finish(T value, @Nullable Throwable error) {
		LossWatch watch = this.watch;
		if (watch != null) {
			watch.end();
		}
		CompletionStage<@Nullable Throwable> exited;
		try {
			exited = this.section.exitAsync((error != null) ? Futures.cause(error) : null);
		}
		catch (RuntimeException ex) {
			exited = CompletableFuture.failedFuture(ex);
		}
		exited.whenComplete((outcome, failure) -> {
			this.section.close();
			complete(this.result, value, (failure != null) ? failure : outcome);
		});
	}

	private void complete(CompletableFuture<T> future, T value, @Nullable Throwable error) {
		if (error != null) {
			future.completeExceptionally(Futures.cause(error));
		}
		else {
			future.complete(value);
		}
	}

	/**
	 * Provides the result of a call whose lock was not acquired.
	 *
	 * @param <R> the type of the result
	 */
	@FunctionalInterface
	public interface Fallback<R> {

		R apply(LockNotAcquiredException error) throws Throwable;

	}

	/**
	 * Wraps the call that starts the work or its fallback, for example to apply the
	 * {@code TaskDecorator} beans of the application. It reports a failure through the
	 * returned stage instead of throwing it.
	 *
	 * @param <R> the type of the result
	 */
	@FunctionalInterface
	public interface Starter<R extends @Nullable Object> {

		CompletionStage<R> start(Supplier<CompletionStage<R>> work);

	}

}
