/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;

/**
 * A thread-safe map with weak keys that are compared by identity. Neither the JDK nor
 * Spring offers this combination.
 *
 * @param <V> the value type. A value must not refer to its key
 */
final class WeakIdentityMap<V> {

	private final Map<Key, V> entries = new ConcurrentHashMap<>();

	private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

	@Nullable V get(Object key) {
		return this.entries.get(new Key(key, null));
	}

	void put(Object key, V value) {
		for (Reference<?> stale = this.collected.poll(); stale != null; stale = this.collected.poll()) {
			this.entries.remove((Key) stale);
		}
		this.entries.put(new Key(key, this.collected), value);
	}

	private static final class Key extends WeakReference<Object> {

		private final int hash;

		private Key(Object referent, @Nullable ReferenceQueue<Object> queue) {
			super(referent, queue);
			this.hash = System.identityHashCode(referent);
		}

		@Override
		public boolean equals(@Nullable Object other) {
			Object referent = get();
			return this == other || (other instanceof Key key && referent != null && key.refersTo(referent));
		}

		@Override
		public int hashCode() {
			return this.hash;
		}

	}

}
