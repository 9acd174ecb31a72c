package io.github.redlock.internal.lock;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.github.redlock.LockLostException;
import org.jspecify.annotations.Nullable;

/**
 * Completes when a lock is lost, and by nothing else: all who ask for it get this one
 * object, so that to ask again and again leaves nothing behind, and none of them can
 * complete or cancel it for the others.
 */
final class LossFuture extends CompletableFuture<LockLostException> {

	void lose(LockLostException error) {
		super.complete(error);
	}

	@Override
	public boolean complete(@Nullable LockLostException value) {
		return false;
	}

	@Override
	public boolean completeExceptionally(Throwable error) {
		return false;
	}

	@Override
	public boolean cancel(boolean mayInterruptIfRunning) {
		return false;
	}

	@Override
	public void obtrudeValue(@Nullable LockLostException value) {
		throw new UnsupportedOperationException("Only the lock completes this");
	}

	@Override
	public void obtrudeException(Throwable error) {
		throw new UnsupportedOperationException("Only the lock completes this");
	}

	@Override
	public CompletableFuture<LockLostException> orTimeout(long timeout, TimeUnit unit) {
		return copy().orTimeout(timeout, unit);
	}

	@Override
	public CompletableFuture<LockLostException> completeOnTimeout(@Nullable LockLostException value, long timeout,
			TimeUnit unit) {
		return copy().completeOnTimeout(value, timeout, unit);
	}

	@Override
	public CompletableFuture<LockLostException> completeAsync(Supplier<? extends @Nullable LockLostException> supplier,
			Executor executor) {
		return copy().completeAsync(supplier, executor);
	}

}
