/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.scope.FutureSection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.task.TaskDecorator;
import org.springframework.util.function.SingletonSupplier;

/**
 * Carries the thread-bound context of a caller, such as its tenant, to the thread that
 * runs a locked method or its fallback. This class is thread-safe.
 */
final class TaskDecorators {

	private static final Logger logger = LoggerFactory.getLogger(TaskDecorators.class);

	private final Supplier<List<TaskDecorator>> decorators;

	private final AtomicBoolean warned = new AtomicBoolean();

	TaskDecorators(Supplier<List<TaskDecorator>> decorators) {
		this.decorators = SingletonSupplier.of(decorators);
	}

	/** Capture the context of the current thread for one call. */
	Call capture() {
		return new Call();
	}

	/** Omit each decorator that fails, because many of them need a request. */
	private Runnable decorate(Runnable task) {
		Runnable decorated = task;
		for (TaskDecorator decorator : orElse(this.decorators, List.of())) {
			Runnable inner = decorated;
			decorated = orElse(() -> decorator.decorate(inner), inner);
		}
		return decorated;
	}

	private <T> T orElse(Supplier<T> action, T otherwise) {
		try {
			return Objects.requireNonNull(action.get(), "The result is null");
		}
		catch (RuntimeException | Error ex) {
			if (this.warned.compareAndSet(false, true)) {
				logger.warn("A TaskDecorator failed, so a locked method that returns a future runs without its context."
						+ " If it fails because there is no context to copy, such as a current request, let it return its task"
						+ " unchanged in that case. Further failures are not logged: {}", MessageValues.describe(ex));
			}
			return otherwise;
		}
	}

	/** The context of one call, in which work can be started once. */
	final class Call implements FutureSection.Starter<@Nullable Object> {

		private final AtomicReference<@Nullable Runnable> pending = new AtomicReference<>();

		private final Runnable decorated = decorate(
				() -> Optional.ofNullable(this.pending.getAndSet(null)).ifPresent(Runnable::run));

		private volatile @Nullable Thread caller = Thread.currentThread();

		/** Record that the caller's thread no longer has the context of this call. */
		void returned() {
			this.caller = null;
		}

		@Override
		public CompletionStage<@Nullable Object> start(Supplier<CompletionStage<@Nullable Object>> work) {
			if (Thread.currentThread().equals(this.caller)) {
				// The executor runs in place, and a decorator may clear this thread.
				return work.get();
			}
			CompletableFuture<CompletionStage<@Nullable Object>> started = new CompletableFuture<>();
			CompletableFuture<@Nullable Object> returned = new CompletableFuture<>();
			this.pending.set(() -> started.complete(work.get()));
			try {
				this.decorated.run();
				returned.complete(null);
			}
			catch (Throwable ex) {
				returned.completeExceptionally(ex);
			}
			if (this.pending.getAndSet(null) != null) {
				return returned.<@Nullable Object>thenApply((_) -> {
					throw new IllegalStateException("A TaskDecorator returned without running the locked method");
				});
			}
			// Started work must end under its lock, even if a decorator fails.
			return started.<@Nullable Object>thenCompose((stage) -> stage)
				.<@Nullable Object>thenCompose((value) -> returned.<@Nullable Object>thenApply((_) -> value));
		}

	}

}
