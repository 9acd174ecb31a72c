package io.github.redlock;

import java.util.List;

import io.github.redlock.internal.scope.HeldLock;
import reactor.core.publisher.Mono;

/**
 * Provides access to the current lock from an annotated reactive method or Kotlin
 * suspending function. The lock is stored in the Reactor context, so this class requires
 * Reactor on the classpath. <pre class="code">
 * &#64;DistributedLock(key = "#id")
 * public Mono&lt;Void&gt; book(long id) {
 *     return ReactiveCurrentLock.get().flatMap((lock) -&gt; this.seats.book(id, lock.fencingToken()));
 * }
 * </pre>
 * <p>
 * In a coroutine, use {@code ReactiveCurrentLock.get().awaitSingle()}.
 *
 * @since 0.1.0
 * @see CurrentLock
 */
public final class ReactiveCurrentLock {

	private ReactiveCurrentLock() {
	}

	/**
	 * Return the lock of the innermost annotated method that encloses the current
	 * reactive chain.
	 * @return a {@code Mono} that emits the lock, or fails with an
	 * {@link IllegalStateException} if the chain holds no lock
	 */
	public static Mono<LockHandle> get() {
		return held().map(HeldLock::lock);
	}

	/**
	 * Assert that the current reactive chain holds valid locks on the given resources.
	 * @param resources the resources, in the form {@code name:key}; if none are given,
	 * any lock satisfies the assertion
	 * @return an empty {@code Mono} that fails with an {@link IllegalStateException} if a
	 * resource is not locked or its lock was lost
	 */
	public static Mono<Void> assertLocked(String... resources) {
		return held().doOnNext((held) -> HeldLock.assertLocked(held, List.of(resources))).then();
	}

	private static Mono<HeldLock> held() {
		return Mono.deferContextual((context) -> context.hasKey(HeldLock.class) ? Mono.just(context
			.get(HeldLock.class)) : Mono.error(
					new IllegalStateException("The current reactive chain holds no distributed lock. Possible causes:"
							+ " self-invocation bypassed the proxy of a @DistributedLock method; the chain was subscribed to separately;"
							+ " or a test slice lacks @AutoConfigureRedlock")));
	}

}
