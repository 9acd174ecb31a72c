/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.util.BitSet;

import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockScope;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityEntryExtraState;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * What has happened to one entity in its session. Attributes are identified by their
 * index.
 * <p>
 * Hibernate stores the history in the entity's own entry, as one link of a chain of extra
 * states. The history therefore ends with {@code clear()} or with the session, and costs
 * the garbage collector nothing afterward. A map with weak keys would lengthen each young
 * collection during an import, and a map for each session would retain the entities that
 * {@code clear()} has removed.
 * <p>
 * Only the thread of the session uses a history.
 */
final class EntityHistory implements EntityEntryExtraState {

	/**
	 * The {@linkplain LockScope#sequence() sequence number} of the latest lock when the
	 * entity was loaded or inserted. It stays 0 for an entity that was loaded without a
	 * lock, which is older than all locks.
	 */
	private long loadedAfter;

	private boolean written;

	/** The attributes that the last transaction to write the entity has changed. */
	private final BitSet changed = new BitSet();

	/** The attributes that have matched the row under {@link #verifyingLock}. */
	private final BitSet verified = new BitSet();

	private long verifyingLock;

	private @Nullable EntityEntryExtraState next;

	private EntityHistory() {
	}

	static boolean exists(EntityEntry entry) {
		return entry.getExtraState(EntityHistory.class) != null;
	}

	static void ensureExists(EntityEntry entry) {
		of(entry);
	}

	/** Return the history of an entry, and begin one if there is none. */
	static EntityHistory of(EntityEntry entry) {
		EntityHistory history = entry.getExtraState(EntityHistory.class);
		if (history == null) {
			history = new EntityHistory();
			entry.addExtraState(history);
		}
		return history;
	}

	void recordLoad() {
		this.loadedAfter = DefaultLockHandle.latestSequence();
	}

	void recordInsert(EntityPersister persister) {
		recordLoad();
		this.written = true;
		this.changed.set(0, persister.getPropertyNames().length);
	}

	void recordUpdate(BitSet attributes) {
		this.written = true;
		this.changed.or(attributes);
	}

	/** Forget the changes of a transaction that has ended and unlocked the row. */
	void forgetChanges() {
		this.changed.clear();
	}

	boolean isOlderThan(LockScope lock) {
		return this.loadedAfter < lock.sequence();
	}

	/** Return whether the loaded state was written to the row instead of read from it. */
	boolean isWritten() {
		return this.written;
	}

	/**
	 * Return the modifiable set of attributes that need no comparison under a lock. They
	 * have already matched the row, or this transaction has written and thus locked it.
	 */
	BitSet verifiedUnder(LockScope lock, EntityPersister persister) {
		if (this.verifyingLock != lock.sequence()) {
			this.verifyingLock = lock.sequence();
			this.verified.clear();
		}
		this.verified.or(EntityStates.writtenWith(this.changed, persister));
		return this.verified;
	}

	@Override
	public void addExtraState(EntityEntryExtraState state) {
		if (this.next == null) {
			this.next = state;
		}
		else {
			this.next.addExtraState(state);
		}
	}

	@Override
	public <T extends EntityEntryExtraState> @Nullable T getExtraState(Class<T> type) {
		return (this.next == null || type.isInstance(this.next)) ? type.cast(this.next) : this.next.getExtraState(type);
	}

}
