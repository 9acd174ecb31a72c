/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import io.github.redlock.internal.scope.DefaultLockHandle;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityEntryExtraState;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * What the library knows about one entity in its session.
 * <p>
 * Hibernate stores the notes in the entity's own entry, as one link of a chain of extra
 * states. They therefore end with {@code clear()}, a rollback or the session, and cost
 * the garbage collector nothing afterward. Only the thread of the session uses them.
 */
final class EntityNotes implements EntityEntryExtraState {

	/** The sequence number of the latest lock when the row was last read under a lock. */
	private long readAfter;

	/** Whether that read was in a read-write transaction, which is fenced first. */
	private boolean readAfterFencing;

	/** Whether that read has found no row. */
	boolean deleted;

	/**
	 * The loaded state, which Hibernate discards if the entity is or becomes read-only.
	 */
	@Nullable Object @Nullable [] readOnlyState;

	private @Nullable EntityEntryExtraState next;

	private EntityNotes() {
	}

	static EntityNotes of(EntityEntry entry) {
		EntityNotes notes = entry.getExtraState(EntityNotes.class);
		if (notes == null) {
			notes = new EntityNotes();
			entry.addExtraState(notes);
		}
		return notes;
	}

	/** Return the values that an entity's row had when it was last read or written. */
	static @Nullable Object @Nullable [] loadedState(EntityEntry entry) {
		return (entry.getLoadedState() != null) ? entry.getLoadedState() : of(entry).readOnlyState;
	}

	/** Record that the row has just been read under the locks of this thread. */
	void markCurrent(SessionImplementor session) {
		this.readAfter = DefaultLockHandle.latestSequence();
		this.readAfterFencing = session.isTransactionInProgress()
				&& !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
	}

	boolean isCurrent(long lockSequence, boolean afterFencing) {
		return this.readAfter >= lockSequence && (this.readAfterFencing || !afterFencing);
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
