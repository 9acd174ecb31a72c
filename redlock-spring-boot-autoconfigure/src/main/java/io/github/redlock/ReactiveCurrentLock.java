/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.util.List;

import io.github.redlock.internal.scope.ScopeStack;
import reactor.core.publisher.Mono;

/**
 * Provides access to the current lock from an annotated reactive method or Kotlin
 * suspending function. The lock is stored in the Reactor context, so this class requires
 * Reactor on the classpath. <pre class="code">
 * &#64;DistributedLock(name = "seat", key = "#id")
 * public Mono&lt;Void&gt; book(long id) {
 *     return ReactiveCurrentLock.get().flatMap((lock) -&gt; this.seats.book(id, lock.fencingToken()));
 * }
 * </pre>
 * <p>
 * In a coroutine, use {@code ReactiveCurrentLock.get().awaitSingle()}.
 *
 * @since 1.0.0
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
		return held().map((stack) -> stack.current().orElseThrow());
	}

	/**
	 * Assert that the current reactive chain holds valid locks on the given resources.
	 * @param resources the resources, in the form {@code name:key}; if none are given,
	 * any lock satisfies the assertion
	 * @return an empty {@code Mono} that fails with an {@link IllegalStateException} if a
	 * resource is not locked or its lock is known to be lost
	 */
	public static Mono<Void> assertLocked(String... resources) {
		return held().doOnNext((stack) -> stack.assertLocked(List.of(resources))).then();
	}

	/**
	 * Decorate work whose transactions do not depend on the locks of the current reactive
	 * chain. This is the reactive form of {@link CurrentLock#unguarded(Runnable)}. Also
	 * use it for background work that gets a copy of the context, so that its locked
	 * calls acquire their own locks. Apply that copy to the returned {@code Mono}, not to
	 * the given one.
	 * @param work the work, which does not see the locks of the chain
	 * @param <T> the result type
	 * @return the decorated work
	 */
	public static <T> Mono<T> unguarded(Mono<T> work) {
		return work.contextWrite((context) -> {
			context.<ScopeStack>getOrEmpty(ScopeStack.class).ifPresent(ScopeStack::forbidRetry);
			return context.delete(ScopeStack.class);
		});
	}

	private static Mono<ScopeStack> held() {
		return Mono.deferContextual((context) -> context.hasKey(ScopeStack.class) ? Mono.just(context
			.get(ScopeStack.class)) : Mono.error(
					new IllegalStateException("The current reactive chain holds no distributed lock. Possible causes:"
							+ " self-invocation bypassed the proxy of a @DistributedLock method; the chain was subscribed to separately;"
							+ " or a test slice lacks @AutoConfigureRedlock")));
	}

}
