package io.github.redlock.internal.aop;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;

/**
 * The operations of a locked reactive method that cannot be canceled once they have
 * started, such as a commit. The locks of the method stay held until these operations
 * finish. Each subscription stores an instance in the Reactor context. This class is
 * thread-safe.
 */
final class RunningOperations {

	/** The operations of the enclosing locked method, if any. */
	private final @Nullable RunningOperations outer;

	private final Set<CompletableFuture<Void>> running = ConcurrentHashMap.newKeySet();

	RunningOperations(@Nullable RunningOperations outer) {
		this.outer = outer;
	}

	/**
	 * Keep the locks of this method and of all enclosing methods until the given future
	 * completes.
	 */
	void add(CompletableFuture<Void> operation) {
		this.running.removeIf(CompletableFuture::isDone);
		this.running.add(operation);
		if (this.outer != null) {
			this.outer.add(operation);
		}
	}

	/** Return a future that completes when the current operations have finished. */
	CompletableFuture<Void> whenFinished() {
		return CompletableFuture.allOf(this.running.toArray(CompletableFuture<?>[]::new));
	}

}
