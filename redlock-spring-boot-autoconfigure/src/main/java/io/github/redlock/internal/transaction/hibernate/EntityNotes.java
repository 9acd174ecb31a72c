/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.internal.scope.DefaultLockHandle;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityEntryExtraState;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.type.Type;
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

	private List<Replaced> replaced = List.of();

	/** The roles of the collections that were loaded on their own, and so as a whole. */
	private List<String> complete = List.of();

	private @Nullable EntityEntryExtraState next;

	private EntityNotes() {
	}

	static @Nullable EntityNotes find(EntityEntry entry) {
		return entry.getExtraState(EntityNotes.class);
	}

	static EntityNotes of(EntityEntry entry) {
		EntityNotes notes = find(entry);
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

	void markComplete(String role) {
		this.complete = Stream.concat(this.complete.stream(), Stream.of(role)).distinct().toList();
	}

	boolean isComplete(String role) {
		return this.complete.contains(role);
	}

	void addReplaced(Replaced value) {
		this.replaced = Stream.concat(this.replaced.stream(), Stream.of(value)).toList();
	}

	/** Return the mutable values that the entity no longer has. */
	List<Replaced> replaced() {
		return this.replaced;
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

	/**
	 * A mutable value, such as an embeddable, that an update has replaced. The
	 * application can still have it, and a change to it would be lost.
	 *
	 * @param copy the value as it was at that time
	 */
	record Replaced(String attribute, Type type, Object value, @Nullable Object copy) {
	}

}
