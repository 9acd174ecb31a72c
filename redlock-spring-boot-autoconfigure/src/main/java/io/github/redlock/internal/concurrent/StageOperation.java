package io.github.redlock.internal.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Begins something, and then waits for it.
 *
 * @param <T> the type of its result
 */
final class StageOperation<T> implements Awaiter.Operation {

	private final Awaiter awaiter;

	private final Thread thread = Thread.currentThread();

	private final Supplier<? extends CompletionStage<T>> beginning;

	private @Nullable CompletableFuture<T> begun;

	StageOperation(Awaiter awaiter, Supplier<? extends CompletionStage<T>> beginning) {
		this.awaiter = awaiter;
		this.beginning = beginning;
	}

	@Override
	public boolean advance() {
		if (this.begun == null) {
			this.begun = this.beginning.get().toCompletableFuture();
			CompletionStage<T> stage = this.begun;
			stage.whenComplete((result, error) -> this.awaiter.wake(this.thread));
		}
		return isReady();
	}

	@Override
	public boolean isReady() {
		return this.begun != null && this.begun.isDone();
	}

	T result() throws InterruptedException, ExecutionException {
		if (this.begun == null) {
			throw new IllegalStateException("It was not waited for");
		}
		return this.begun.get();
	}

}
