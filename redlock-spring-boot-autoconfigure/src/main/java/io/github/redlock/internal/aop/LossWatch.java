package io.github.redlock.internal.aop;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;

/**
 * Does something when a lock is lost, while certain work runs under it. Work that joins a
 * lock may end long before that does, and many times over: nothing of it is kept then.
 */
final class LossWatch {

	private final CompletableFuture<Object> over = new CompletableFuture<>();

	/**
	 * Begin to watch.
	 * @param action run at most once, at once if the lock is lost already
	 */
	LossWatch(List<LockHandle> locks, Runnable action) {
		// A future forgets what waits for it only if that waits for any of several, and
		// another one completes (JDK-8160402).
		CompletionStage<Object> first = CompletableFuture
			.anyOf(Stream.concat(locks.stream().map((lock) -> lock.lost().toCompletableFuture()), Stream.of(this.over))
				.toArray(CompletableFuture<?>[]::new));
		first.whenComplete((end, error) -> {
			if (end != this) {
				action.run();
			}
		});
	}

	/**
	 * The work has ended.
	 */
	void end() {
		this.over.complete(this);
	}

}
