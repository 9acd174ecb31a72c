package io.github.redlock.internal.concurrent;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Starts an asynchronous action and ends when its stage completes.
 * 
 * @param <T> the result type
 */
final class StageOperation<T> implements Awaiter.Operation {

	private final Awaiter awaiter;

	private final Thread thread = Thread.currentThread();

	private final Supplier<? extends CompletionStage<T>> action;

	private @Nullable CompletableFuture<T> future;

	StageOperation(Awaiter awaiter, Supplier<? extends CompletionStage<T>> action) {
		this.awaiter = awaiter;
		this.action = action;
	}

	@Override
	public boolean advance() {
		if (this.future == null) {
			this.future = this.action.get().toCompletableFuture();
			CompletionStage<T> stage = this.future;
			stage.whenComplete((result, error) -> this.awaiter.wake(this.thread));
		}
		return isReady();
	}

	@Override
	public boolean isReady() {
		return this.future != null && this.future.isDone();
	}

	T result() throws InterruptedException, ExecutionException {
		return Objects.requireNonNull(this.future).get();
	}

}
