/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Supplier;

import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.ThreadScopes;
import io.github.redlock.internal.transaction.hibernate.EntityNotes.Replaced;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.FlushEntityEventListener;
import org.hibernate.event.spi.InitializeCollectionEvent;
import org.hibernate.event.spi.InitializeCollectionEventListener;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ObjectUtils;

/**
 * Observes the entities of one persistence unit. It records what a {@link SessionUpdate}
 * needs, and rejects the uses of an older entity that an update cannot repair: saving one
 * that another session has loaded, finding one whose row is gone, and changing a value
 * that was replaced. This class is thread-safe.
 */
public final class EntityListener implements PostLoadEventListener, LoadEventListener, MergeEventListener,
		FlushEntityEventListener, InitializeCollectionEventListener {

	private static final String REPOSITORY = "org.springframework.data.jpa.repository.support.SimpleJpaRepository";

	private static final Map<EventListenerRegistry, EntityListener> REGISTERED = Collections
		.synchronizedMap(new WeakHashMap<>());

	private final RecentLoads loads = new RecentLoads();

	private final boolean declaresLocks;

	private final Supplier<@Nullable DefaultLockHandle> outermostLock;

	private EntityListener(boolean declaresLocks, Supplier<@Nullable DefaultLockHandle> outermostLock) {
		this.declaresLocks = declaresLocks;
		this.outermostLock = outermostLock;
	}

	/**
	 * Add a listener to a persistence unit, if its provider is Hibernate and it has none.
	 * @param declaresLocks whether the application is known to lock. Otherwise, no load
	 * is recorded before its first lock
	 * @param outermostLock supplies the oldest lock of the current transaction
	 */
	public static void register(EntityManagerFactory factory, boolean declaresLocks,
			Supplier<@Nullable DefaultLockHandle> outermostLock) {
		EventListenerRegistry registry = registryOf(factory);
		EntityListener listener = new EntityListener(declaresLocks, outermostLock);
		if (registry != null && REGISTERED.putIfAbsent(registry, listener) == null) {
			registry.prependListeners(EventType.POST_LOAD, listener);
			registry.prependListeners(EventType.MERGE, listener);
			registry.appendListeners(EventType.LOAD, listener);
			registry.appendListeners(EventType.INIT_COLLECTION, listener);
			registry.appendListeners(EventType.FLUSH_ENTITY, listener);
		}
	}

	private static @Nullable EventListenerRegistry registryOf(EntityManagerFactory factory) {
		try {
			SessionFactoryImplementor sessions = factory.unwrap(SessionFactoryImplementor.class);
			return (sessions != null) ? sessions.getEventEngine().getListenerRegistry() : null;
		}
		catch (PersistenceException ex) {
			return null;
		}
	}

	/** Update an entity manager, if it is a session whose unit has a listener. */
	static void update(Object entityManager, long lockSequence, boolean afterFencing) {
		// An entity's own callback can take a lock, in the middle of a flush or an
		// update.
		if (entityManager instanceof SessionImplementor session && !RowReader.isActive()
				&& !session.getPersistenceContextInternal().isFlushing()) {
			EntityListener listener = REGISTERED.get(session.getFactory().getEventEngine().getListenerRegistry());
			if (listener != null) {
				new SessionUpdate(session, lockSequence, afterFencing).run(listener.loads);
			}
		}
	}

	@Override
	public void onPostLoad(PostLoadEvent event) {
		if (!this.declaresLocks && DefaultLockHandle.latestSequence() == 0) {
			return;
		}
		EventSource session = event.getSession();
		// A stateless session has no entries.
		EntityEntry entry = (session != null) ? session.getPersistenceContextInternal().getEntry(event.getEntity())
				: null;
		if (session == null || entry == null) {
			return;
		}
		EntityNotes notes = EntityNotes.of(entry);
		notes.readOnlyState = (entry.getLoadedState() != null) ? entry.getLoadedState()
				: entry.getPersister().getValues(event.getEntity());
		if (!RowReader.owns(session)) {
			this.loads.record(event.getEntity(), entry.getPersister());
			if (ThreadScopes.get().holdsLock()) {
				notes.markCurrent(session);
			}
		}
	}

	@Override
	public void onInitializeCollection(InitializeCollectionEvent event) {
		Object owner = event.getCollection().getOwner();
		EntityEntry entry = (owner != null) ? event.getSession().getPersistenceContextInternal().getEntry(owner) : null;
		EntityNotes notes = (entry != null) ? EntityNotes.find(entry) : null;
		String role = event.getCollection().getRole();
		if (notes != null && role != null) {
			notes.markComplete(role);
		}
	}

	@Override
	public void onLoad(LoadEvent event, LoadType type) {
		Object found = event.getResult();
		if ((LoadEventListener.GET.equals(type) || LoadEventListener.LOAD.equals(type)) && found != null
				&& Hibernate.isInitialized(found)
				&& (ThreadScopes.get().holdsLock() || this.outermostLock.get() != null)) {
			EntityEntry entry = event.getSession().getPersistenceContextInternal().getEntry(Hibernate.unproxy(found));
			if (entry != null && EntityNotes.of(entry).deleted) {
				throw Conflicts.deleted(entry);
			}
		}
	}

	@Override
	public void onFlushEntity(FlushEntityEvent event) {
		EntityNotes notes = EntityNotes.find(event.getEntityEntry());
		if (notes == null) {
			return;
		}
		// After a soft delete, the update would still find a row.
		if (notes.deleted && !ObjectUtils.isEmpty(event.getDirtyProperties())) {
			throw Conflicts.deleted(event.getEntityEntry());
		}
		for (Replaced replaced : notes.replaced()) {
			if (!new AttributeValues(event.getSession()).same(replaced.type(), replaced.value(), replaced.copy())) {
				throw Conflicts.replaced(event.getEntityEntry(), replaced.attribute());
			}
		}
	}

	@Override
	public void onMerge(MergeEvent event) {
		checkMerge(event, false);
	}

	@Override
	public void onMerge(MergeEvent event, MergeContext copiedAlready) {
		checkMerge(event, true);
	}

	private void checkMerge(MergeEvent event, boolean cascaded) {
		DefaultLockHandle lock = this.outermostLock.get();
		if (lock == null || !Hibernate.isInitialized(event.getOriginal())) {
			return;
		}
		Object entity = Hibernate.unproxy(event.getOriginal());
		if (!event.getSession().getPersistenceContextInternal().isEntryFor(entity)
				&& this.loads.isOlderThan(entity, lock.sequence()) && (cascaded || !isDeleting())) {
			throw new IllegalStateException("Cannot save a " + entity.getClass().getName()
					+ " entity under the lock on " + MessageValues.format(lock.resources().toString())
					+ ", because it was loaded before that lock and could overwrite any change since then. Pass its ID"
					+ " and load the entity under the lock, or add @Version");
		}
	}

	/**
	 * Spring Data merges a detached entity in order to delete it, which writes none of
	 * its values. An entity that the merge cascades to can survive.
	 */
	private static boolean isDeleting() {
		return StackWalker.getInstance()
			.walk((frames) -> frames.filter((frame) -> frame.getClassName().equals(REPOSITORY))
				.anyMatch((frame) -> frame.getMethodName().startsWith("delete")));
	}

}
