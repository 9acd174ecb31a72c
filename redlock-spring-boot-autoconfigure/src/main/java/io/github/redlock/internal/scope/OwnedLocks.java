/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The locks that the blocking calls of one thread have acquired, and that the thread can
 * therefore reenter. Only that thread adds {@linkplain DefaultLockHandle#users() scopes}
 * to such a lock.
 * <p>
 * A transaction can keep thousands of locks, and one lock can have hundreds of resources.
 * A lock is therefore indexed by its resources, and only once, however often it is
 * reentered. An instance serves one call. A lock can end on any thread.
 */
final class OwnedLocks {

	/**
	 * The locks on each resource, most recent first. The thread locals contain only JDK
	 * types, so that an idle thread does not retain this library's class loader.
	 */
	private static final ThreadLocal<Map<String, List<DefaultLockHandle>>> BY_RESOURCE = ThreadLocal
		.withInitial(ConcurrentHashMap::new);

	/** The number of scopes whose work has ended, and that a transaction keeps. */
	private static final ThreadLocal<AtomicInteger> ONLY_KEPT = ThreadLocal.withInitial(AtomicInteger::new);

	private final Map<String, List<DefaultLockHandle>> byResource = BY_RESOURCE.get();

	/** Add a scope whose work has not begun. Its lock stays until its last scope ends. */
	void add(LockScope scope) {
		scope.own(ONLY_KEPT.get());
		if (!scope.isReentered()) {
			DefaultLockHandle lock = scope.handle();
			lock.onUnused(() -> remove(lock));
			List<DefaultLockHandle> added = List.of(lock);
			for (String resource : lock.resources()) {
				this.byResource.merge(resource, added,
						(older, newer) -> Stream.concat(newer.stream(), older.stream()).toList());
			}
		}
	}

	private void remove(DefaultLockHandle lock) {
		for (String resource : lock.resources()) {
			this.byResource.computeIfPresent(resource, (_, locks) -> (locks.size() == 1) ? null
					: locks.stream().filter((each) -> !each.equals(lock)).toList());
		}
	}

	boolean isEmpty() {
		return this.byResource.isEmpty();
	}

	/** Return whether a transaction keeps a scope whose work has ended. */
	boolean hasOnlyKeptScope() {
		return ONLY_KEPT.get().get() > 0;
	}

	/** Return the locks of all clients on a resource, most recent first. */
	List<DefaultLockHandle> on(String resource) {
		return this.byResource.getOrDefault(resource, List.of());
	}

	/** Return the locks of all clients on any of the given resources. */
	Stream<DefaultLockHandle> on(List<String> resources) {
		return resources.stream().flatMap((resource) -> on(resource).stream()).distinct();
	}

	Stream<DefaultLockHandle> all() {
		return this.byResource.values().stream().flatMap(List::stream).distinct();
	}

}
