/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The scopes whose work is running on one thread. A thread can hold thousands of
 * {@code Lock}s, and unlock them in any order. The scopes are therefore in a map instead
 * of a stack, and are returned as streams, so that a caller pays only for those that it
 * reads.
 * <p>
 * An instance serves one call. An expiry can {@linkplain #remove remove} the scope of a
 * {@code Lock} from another thread.
 */
public final class BoundScopes {

	private static final AtomicLong POSITIONS = new AtomicLong();

	/**
	 * The scopes by position, innermost first. The thread locals contain only JDK
	 * collections, so that an idle thread does not retain this library's class loader.
	 */
	private static final ThreadLocal<NavigableMap<Long, LockScope>> SCOPES = ThreadLocal
		.withInitial(() -> new ConcurrentSkipListMap<>(Comparator.reverseOrder()));

	/**
	 * The positions of the asynchronous scopes, which {@link OwnedLocks} does not index.
	 * Each belongs to a method on the thread's stack, so they are few.
	 */
	private static final ThreadLocal<Deque<Long>> ASYNCHRONOUS = ThreadLocal.withInitial(() -> new ArrayDeque<>(0));

	private final NavigableMap<Long, LockScope> scopes = SCOPES.get();

	private BoundScopes() {
	}

	public static BoundScopes ofCurrentThread() {
		return new BoundScopes();
	}

	/** Return a position that is below that of each scope that is bound later. */
	public static long mark() {
		return POSITIONS.get();
	}

	public boolean isEmpty() {
		return this.scopes.isEmpty();
	}

	public Stream<LockScope> innermostFirst() {
		return this.scopes.values().stream();
	}

	public Stream<LockScope> outermostFirst() {
		return this.scopes.descendingMap().values().stream();
	}

	/** Return the scopes that were bound after a {@link #mark()}, innermost first. */
	public Stream<LockScope> since(long mark) {
		return this.scopes.entrySet().stream().takeWhile((entry) -> entry.getKey() > mark).map(Map.Entry::getValue);
	}

	/** Return the scopes whose lock belongs to a future or a publisher. */
	Stream<LockScope> asynchronous() {
		return ASYNCHRONOUS.get().stream().flatMap((position) -> Stream.ofNullable(this.scopes.get(position)));
	}

	boolean contains(LockScope scope) {
		Binding binding = scope.binding();
		return binding != null && this.scopes.containsKey(binding.position);
	}

	/** Make the given scope the innermost one. */
	void add(LockScope scope) {
		Long position = POSITIONS.incrementAndGet();
		scope.binding(new Binding(this.scopes, position));
		this.scopes.put(position, scope);
		if (!scope.isOwned()) {
			ASYNCHRONOUS.get().push(position);
		}
	}

	void remove(LockScope scope) {
		Binding binding = scope.binding();
		if (binding != null) {
			binding.remove();
			if (!scope.isOwned()) {
				ASYNCHRONOUS.get().remove(binding.position);
			}
		}
	}

	/**
	 * Implement {@code CurrentLock.unguarded}: run an action that does not see the scopes
	 * that are bound now, so that the transactions that it begins can commit even if a
	 * lock is lost.
	 */
	public void hideDuring(Runnable action) {
		// An earlier call has already marked the scopes around one that it has marked.
		innermostFirst().takeWhile((scope) -> !scope.isRetryForbidden()).forEach(LockScope::forbidRetry);
		SCOPES.set(this.scopes.headMap(mark(), false));
		try {
			action.run();
		}
		finally {
			SCOPES.set(this.scopes);
		}
	}

	/** The place of a scope among those of its thread. */
	record Binding(Map<Long, LockScope> scopes, Long position) {

		void remove() {
			this.scopes.remove(this.position);
		}

	}

}
