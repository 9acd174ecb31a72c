/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;

/**
 * Watches a list of locks and runs an action if one of them is lost before {@link #end()}
 * is called. Ending the watch removes its callbacks from the locks, so a long-lived lock
 * can be reentered many times without leaking memory.
 */
public final class LossWatch {

	private final CompletableFuture<Object> ended = new CompletableFuture<>();

	/**
	 * Start watching the given locks.
	 * @param action the action to run at most once. If a lock is already lost, the action
	 * runs immediately.
	 */
	public LossWatch(List<LockHandle> locks, Runnable action) {
		// CompletableFuture has no method to remove a callback. However, anyOf removes
		// its callbacks from the remaining futures as soon as one future completes
		// (JDK-8160402), so completing the "ended" future cleans up the locks' futures.
		CompletionStage<Object> first = CompletableFuture
			.anyOf(Stream.concat(locks.stream().map((lock) -> lock.lost().toCompletableFuture()), Stream.of(this.ended))
				.toArray(CompletableFuture<?>[]::new));
		first.whenComplete((end, _) -> {
			if (end != this) {
				action.run();
			}
		});
	}

	public void end() {
		this.ended.complete(this);
	}

}
