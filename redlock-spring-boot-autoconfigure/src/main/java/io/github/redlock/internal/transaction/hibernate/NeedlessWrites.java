/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.sql.Connection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.hibernate.LockMode;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.PreUpdateEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.persister.entity.UnionSubclassEntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a request from undoing the updates of later holders with an entity that it has
 * not changed. Hibernate writes an entity in each flush if the class of a converted or
 * JSON attribute lacks {@code equals}. With open-in-view, any transaction after a locked
 * call would therefore write that call's values again.
 * <p>
 * An update is <em>needless</em> if the session has written the entity under a lock in an
 * earlier transaction, and only update callbacks have changed it since. Such an update is
 * skipped if it would overwrite a change of the row, and that lock has had a later
 * holder. Otherwise, it runs as it does without a lock, because callbacks and triggers
 * can observe it, and a trigger or the request's own SQL can have made the change. An
 * entity with a version is left to Hibernate.
 * <p>
 * The row is locked and compared only when its update is executed. Before a query,
 * Hibernate prepares all updates, but discards them if none affects the query. A row lock
 * at that time would be held longer, and taken in another order, than without the
 * library.
 */
final class NeedlessWrites {

	/** The most transactions to remember for one entity. */
	private static final int MAX_WRITES = 8;

	private static final List<Predicate<Connection>> ASSUMED_SUCCESSOR = List.of((_) -> true);

	private final CurrentLocks locks;

	private NeedlessWrites(CurrentLocks locks) {
		this.locks = locks;
	}

	static void install(EventListenerRegistry registry, CurrentLocks locks) {
		registry.getEventListenerGroup(EventType.FLUSH_ENTITY).prependListener(NeedlessWrites::beforeCallbacks);
		registry.getEventListenerGroup(EventType.FLUSH_ENTITY).appendListener(NeedlessWrites::afterCallbacks);
		registry.getEventListenerGroup(EventType.PRE_UPDATE).appendListener(new NeedlessWrites(locks)::veto);
	}

	private static void beforeCallbacks(FlushEntityEvent event) {
		EntityEntry entry = event.getEntityEntry();
		EntityNotes notes = EntityNotes.find(entry);
		if (notes != null && !notes.lockedWrites.isEmpty()) {
			// Nobody else can change a row that this transaction has written.
			notes.unchanged = entry.getStatus() == Status.MANAGED && entry.getLockMode() != LockMode.WRITE
					&& isUnchanged(event, notes.needlessUpdate);
		}
	}

	/** A discarded update has left the changes of its callbacks in the entity. */
	private static boolean isUnchanged(FlushEntityEvent event, @Nullable PreparedUpdate discarded) {
		EntityPersister persister = event.getEntityEntry().getPersister();
		AttributeValues values = new AttributeValues(event.getSession());
		Type[] types = persister.getPropertyTypes();
		@Nullable Object[] loaded = event.getEntityEntry().getLoadedState();
		@Nullable Object[] current = persister.getValues(event.getEntity());
		return IntStream.range(0, types.length)
			.filter((i) -> Columns.isUpdated(persister, i) && isFetched(current[i]))
			.allMatch(
					(i) -> (isFetched(loaded[i]) && values.same(types[i], loaded[i], current[i])) || (discarded != null
							&& isFetched(discarded.state[i]) && values.same(types[i], discarded.state[i], current[i])));
	}

	private static boolean isFetched(@Nullable Object value) {
		return !LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(value);
	}

	private static void afterCallbacks(FlushEntityEvent event) {
		EntityNotes notes = EntityNotes.find(event.getEntityEntry());
		if (notes != null) {
			notes.needlessUpdate = (notes.unchanged && event.hasDirtyProperties()) ? new PreparedUpdate(event) : null;
		}
	}

	private boolean veto(PreUpdateEvent event) {
		// A stateless session has no entries.
		if (!(event.getSession() instanceof SessionImplementor session) || event.getPersister().isVersioned()
				|| isUnion(event.getPersister())) {
			return false;
		}
		EntityEntry entry = session.getPersistenceContextInternal().getEntry(event.getEntity());
		EntityNotes notes = (entry != null) ? EntityNotes.find(entry) : null;
		if (entry == null || notes == null) {
			return false;
		}
		PreparedUpdate needless = notes.needlessUpdate;
		notes.needlessUpdate = null;
		if (needless != null && overwritesChange(event.getEntity(), entry, needless, session) && session
			.doReturningWork((connection) -> notes.lockedWrites.stream().anyMatch((each) -> each.test(connection)))) {
			// The changes of the callbacks would otherwise conflict with the next lock.
			@Nullable Object[] loaded = entry.getLoadedState();
			for (int i : needless.dirty) {
				loaded[i] = needless.state[i];
			}
			return true;
		}
		if (this.locks.newest() > 0) {
			recordLockedWrite(notes, session.doReturningWork(this.locks::successors));
		}
		return false;
	}

	/** No database can lock the query of a {@code TABLE_PER_CLASS} superclass. */
	private static boolean isUnion(EntityPersister persister) {
		return persister instanceof UnionSubclassEntityPersister && persister.hasSubclasses();
	}

	private static void recordLockedWrite(EntityNotes notes, @Nullable Predicate<Connection> successors) {
		if (successors == null || notes.lockedWrites.size() == MAX_WRITES) {
			notes.lockedWrites = ASSUMED_SUCCESSOR;
		}
		else if (!notes.lockedWrites.contains(successors)) {
			notes.lockedWrites = Stream.concat(notes.lockedWrites.stream(), Stream.of(successors)).toList();
		}
	}

	private static boolean overwritesChange(Object entity, EntityEntry entry, PreparedUpdate update,
			SessionImplementor session) {
		// The earlier statements of the flush must lock their rows first.
		session.getJdbcCoordinator().executeBatch();
		AtomicBoolean overwrites = new AtomicBoolean();
		RowReader.use(session, List.of(), (reader) -> {
			reader.lock(entry);
			overwrites.set(new EntityComparison(entity, entry, new AttributeValues(session), reader)
				.hasChangeThatUpdateOverwrites(update.dirty));
		});
		return overwrites.get();
	}

}
