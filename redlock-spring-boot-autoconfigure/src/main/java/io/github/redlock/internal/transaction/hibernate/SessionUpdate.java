/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.jspecify.annotations.Nullable;

/**
 * Lets a locked method see the same data as with a new session. Hibernate never reloads
 * an entity that a session already has, as it does with open-in-view or in a caller's
 * transaction. This class therefore reads the rows of those entities again, and copies
 * what has changed. Objects keep their identity, their pending changes and their lazy
 * associations.
 * <p>
 * This package may use only the part of Hibernate's SPI that is binary compatible from
 * Hibernate 6.6 to 7.4.
 */
final class SessionUpdate {

	private final SessionImplementor session;

	private final PersistenceContext context;

	private final AttributeValues values;

	private final List<Object> entities = new ArrayList<>();

	private final List<EntityEntry> entries = new ArrayList<>();

	/** Select the entities that may be outdated. See {@link HibernateSessions#update}. */
	SessionUpdate(SessionImplementor session, long lockSequence, boolean afterFencing) {
		this.session = session;
		this.context = session.getPersistenceContextInternal();
		this.values = new AttributeValues(session);
		boolean fenced = afterFencing && session.isTransactionInProgress();
		for (Map.Entry<Object, EntityEntry> each : this.context.reentrantSafeEntityEntries()) {
			EntityEntry entry = each.getValue();
			if ((entry.getStatus() == Status.MANAGED || entry.getStatus() == Status.READ_ONLY)
					&& entry.isExistsInDatabase() && Hibernate.isInitialized(each.getKey())
					&& !EntityNotes.of(entry).isCurrent(lockSequence, fenced)) {
				this.entities.add(each.getKey());
				this.entries.add(entry);
				InverseReferences.settle(each.getKey(), entry, this.context);
			}
		}
	}

	void run(RecentLoads loads) {
		if (this.entries.isEmpty()) {
			return;
		}
		RowReader.use(this.session, this::update);
		for (int i = 0; i < this.entries.size(); i++) {
			EntityNotes.of(this.entries.get(i)).markCurrent(this.session);
			// The application may clear the session, and then save the entity.
			loads.record(this.entities.get(i), this.entries.get(i).getPersister());
		}
	}

	private void update(RowReader reader) {
		List<@Nullable Object> rows = reader.read(this.entries);
		List<EntityUpdate> updates = new ArrayList<>(rows.size());
		for (int i = 0; i < rows.size(); i++) {
			EntityEntry entry = this.entries.get(i);
			Object row = rows.get(i);
			// A lazy collection would repeat the query that found its owner, which may no
			// longer match, and then be empty.
			this.context.getBatchFetchQueue().removeSubselect(entry.getEntityKey());
			// A deleted entity stays in the session, so that writing it fails.
			EntityNotes.of(entry).deleted = row == null && entry.getLockMode() != LockMode.WRITE;
			if (row != null) {
				updates.add(new EntityUpdate(this.entities.get(i), entry, row, this.values));
			}
		}
		updates.forEach((update) -> update.updateAttributes(reader));
		// The place of an entity in a set can depend on its new values.
		IdentityHashMap<Object, List<PersistentCollection<?>>> collections = loadedCollections();
		updates.forEach(
				(update) -> update.updateCollections(collections.getOrDefault(update.entity(), List.of()), reader));
		updates.forEach(EntityUpdate::repeatPostLoad);
	}

	/** Return the collections that were loaded from the database, by owner. */
	private IdentityHashMap<Object, List<PersistentCollection<?>>> loadedCollections() {
		IdentityHashMap<Object, List<PersistentCollection<?>>> byOwner = new IdentityHashMap<>();
		this.context.forEachCollectionEntry((collection, state) -> {
			if (collection.wasInitialized() && state.getLoadedPersister() != null) {
				byOwner.computeIfAbsent(collection.getOwner(), (owner) -> new ArrayList<>()).add(collection);
			}
		}, false);
		return byOwner;
	}

}
