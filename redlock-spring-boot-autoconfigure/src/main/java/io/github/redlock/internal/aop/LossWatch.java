package io.github.redlock.internal.aop;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;

/**
 * Runs an action if a lock is lost before the watch ends. An ended watch leaves no
 * callback on the lock, so a long-lived lock can be reentered many times without leaking
 * memory.
 */
final class LossWatch {

	private final CompletableFuture<Object> ended = new CompletableFuture<>();

	/**
	 * Start watching the given locks.
	 * @param action runs at most once, and immediately if a lock is already lost
	 */
	LossWatch(List<LockHandle> locks, Runnable action) {
		// A callback cannot be removed from a future, but anyOf unlinks itself from the
		// other futures when one of them completes (JDK-8160402).
		CompletionStage<Object> first = CompletableFuture
			.anyOf(Stream.concat(locks.stream().map((lock) -> lock.lost().toCompletableFuture()), Stream.of(this.ended))
				.toArray(CompletableFuture<?>[]::new));
		first.whenComplete((end, error) -> {
			if (end != this) {
				action.run();
			}
		});
	}

	void end() {
		this.ended.complete(this);
	}

}
