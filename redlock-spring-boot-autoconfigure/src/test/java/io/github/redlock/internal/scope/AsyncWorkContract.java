/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

import io.github.redlock.LockCallback;
import io.github.redlock.LockHandle;
import org.junit.jupiter.api.Test;

import org.springframework.util.ReflectionUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

/** Extends the {@link LockedWorkContract} for styles that do not block the caller. */
public abstract class AsyncWorkContract extends LockedWorkContract {

	/** The future of the most recent call's work, which the test completes. */
	protected CompletableFuture<String> pending;

	/** The lock of the most recent call, or {@code null} if its work has not started. */
	protected LockHandle lock;

	/**
	 * Start the work under the lock on resource {@code a}. Canceling the returned future
	 * must cancel the call.
	 */
	protected abstract CompletableFuture<String> start(Variant variant, AsyncWork work) throws Exception;

	/** Start a call whose work runs until the test completes {@link #pending}. */
	protected CompletableFuture<String> start(Variant variant) {
		this.pending = new CompletableFuture<>();
		this.lock = null;
		return assertDoesNotThrow(() -> start(variant, (lock) -> {
			assertThat(this.lock).as("the work runs only once").isNull();
			this.lock = lock;
			return this.pending;
		}), "Failures must be reported through the result");
	}

	/** Run the work on the test thread while the future of the call is pending. */
	@Override
	public String call(Variant variant, LockCallback<String, Exception> work) throws Throwable {
		CompletableFuture<String> result = start(variant);
		advanceUntil(() -> this.lock != null || result.isDone());
		if (this.lock != null) {
			try {
				String value = work.call(this.lock);
				assertThat(result.isDone()).as("call ended before its work").isEqualTo(this.pending.isCancelled());
				this.pending.complete(value);
			}
			catch (Exception ex) {
				this.pending.completeExceptionally(ex);
			}
		}
		return outcomeOf(result);
	}

	public boolean isWorkInterrupted() {
		return this.pending.isCancelled();
	}

	@Test
	void doesNotBlockCallerAndCompletesAfterRelease() {
		CompletableFuture<String> result = start(Variant.DEFAULT);
		assertThat(this.lock).as("the caller does not wait for the lock").isNull();
		settle();
		this.pending.complete("done");
		assertThat(result).as("completes after the release").isNotDone();
		settle();
		assertThat(result).isCompletedWithValue("done");
	}

	@Test
	void releasesLockWhenWorkThrowsInsteadOfReturningFuture() throws Exception {
		// Kotlin coroutines rethrow anonymous subclasses as they are, without a copy.
		for (Throwable thrown : List.of(new IllegalStateException() {
		}, new AssertionError() {
		})) {
			CompletableFuture<String> result = start(Variant.DEFAULT, (lock) -> {
				ReflectionUtils.rethrowRuntimeException(thrown);
				return null;
			});
			assertThatThrownBy(() -> outcomeOf(result)).isSameAs(thrown);
			assertReleasedOnce();
			this.recorder.events().clear();
		}
	}

	@Test
	void stopsWaitingForLockWhenCanceled() {
		assertStopsWaiting((result) -> result.cancel(true));
	}

	/**
	 * Check that the work never starts if the given action ends the call's future while
	 * the lock is held elsewhere.
	 */
	protected void assertStopsWaiting(Consumer<CompletableFuture<String>> end) {
		holdElsewhere();
		CompletableFuture<String> result = start(Variant.DEFAULT);
		settle();
		end.accept(result);
		settle();
		this.cluster.nodes().forEach((node) -> node.delete("a"));
		this.cluster.clearLogs();
		advance(Duration.ofMinutes(1));
		assertThat(this.cluster.node(0).log()).isEmpty();
		assertThat(this.cluster.holding("a")).isZero();
		assertThat(this.lock).isNull();
	}

	private String outcomeOf(CompletableFuture<String> result) throws Throwable {
		advanceUntil(result::isDone);
		try {
			return result.get();
		}
		catch (ExecutionException ex) {
			throw ex.getCause();
		}
	}

	private void advanceUntil(BooleanSupplier condition) {
		for (int millis = 0; !condition.getAsBoolean(); millis++) {
			assertThat(millis).as("virtual milliseconds without progress").isLessThan(2_000);
			settle();
		}
	}

	/** Work that receives its lock and returns a future. */
	public interface AsyncWork extends Function<LockHandle, CompletableFuture<String>> {

	}

}
