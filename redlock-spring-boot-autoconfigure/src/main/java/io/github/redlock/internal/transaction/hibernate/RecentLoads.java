/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;

import io.github.redlock.internal.scope.Sequence;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Remembers when the most recently loaded entities were read. A detached entity has no
 * session that knows that, and looks like a copy that the application has just built.
 * <p>
 * The entities are compared by identity, so an answer is never a guess. Their number is
 * fixed, because each weak reference lengthens the collections that it survives. An older
 * load is forgotten before a newer one. This class is thread-safe.
 */
final class RecentLoads {

	static final int CAPACITY = 4096;

	private final AtomicReferenceArray<@Nullable Load> loads = new AtomicReferenceArray<>(CAPACITY);

	private final AtomicInteger count = new AtomicInteger();

	/** Record that an entity has the state of its row, if saving it later could harm. */
	void record(Object entity, EntityPersister persister) {
		if (persister.isMutable() && !persister.isVersioned()) {
			this.loads.setRelease(Math.floorMod(this.count.getAndIncrement(), CAPACITY),
					new Load(entity, Sequence.latest()));
		}
	}

	/** Return whether an entity is known to have been last read before a lock began. */
	boolean isOlderThan(Object entity, long lockSequence) {
		boolean found = false;
		// An entity that is saved was usually loaded a moment ago.
		int newest = this.count.get() - 1;
		for (int i = 0; i < CAPACITY; i++) {
			Load load = this.loads.get(Math.floorMod(newest - i, CAPACITY));
			if (load != null && load.refersTo(entity)) {
				if (load.sequence >= lockSequence) {
					return false;
				}
				found = true;
			}
		}
		return found;
	}

	private static final class Load extends WeakReference<Object> {

		/** The latest sequence number at the time of the load. */
		private final long sequence;

		private Load(Object entity, long sequence) {
			super(entity);
			this.sequence = sequence;
		}

	}

}
