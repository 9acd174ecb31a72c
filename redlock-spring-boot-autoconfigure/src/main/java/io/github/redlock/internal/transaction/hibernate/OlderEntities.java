/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.github.redlock.internal.transaction.hibernate.EntityComparison.Purpose;
import org.hibernate.Filter;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.BatchFetchQueue;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;

import org.springframework.dao.OptimisticLockingFailureException;

/**
 * Some entities of a session that were read before a lock, and can therefore be outdated.
 * Each operation reads their rows once, and notes the result in each entity's
 * {@link EntityNotes}.
 * <p>
 * An entity whose row is gone fails only when it is found, written or deleted. The
 * request may no longer need it, as in a loop whose earlier element another holder has
 * removed.
 */
final class OlderEntities {

	private final SessionImplementor session;

	private final RecentLoads loads;

	private final BatchLoaders loaders;

	private final Map<EntityEntry, Object> entities = new LinkedHashMap<>();

	private final List<EntityComparison> matched = new ArrayList<>();

	OlderEntities(SessionImplementor session, RecentLoads loads, BatchLoaders loaders) {
		this.session = session;
		this.loads = loads;
		this.loaders = loaders;
	}

	/** Add those entities that match a filter and were read before a sequence number. */
	OlderEntities addAll(long sequence, Predicate<EntityEntry> filter) {
		for (Map.Entry<Object, EntityEntry> each : this.session.getPersistenceContextInternal()
			.reentrantSafeEntityEntries()) {
			if (isOlderThan(sequence, each.getKey(), each.getValue()) && filter.test(each.getValue())) {
				this.entities.put(each.getValue(), each.getKey());
			}
		}
		return this;
	}

	/** Return those of the entities that were read since a sequence number. */
	Set<EntityEntry> readSince(long sequence) {
		return this.entities.keySet()
			.stream()
			.filter((entry) -> !EntityNotes.of(entry).isOlderThan(sequence))
			.collect(Collectors.toSet());
	}

	/** Add an entity if it was read before a sequence number. */
	OlderEntities add(long sequence, Object entity, EntityEntry entry) {
		if (isOlderThan(sequence, entity, entry)) {
			this.entities.put(entry, entity);
		}
		return this;
	}

	private static boolean isOlderThan(long sequence, Object entity, EntityEntry entry) {
		EntityNotes notes = EntityNotes.of(entry);
		return notes.isOlderThan(sequence) && entry.getStatus() != Status.LOADING && entry.getStatus() != Status.GONE
				&& Hibernate.isInitialized(entity) && !notes.trackInsert(entry);
	}

	boolean isEmpty() {
		return this.entities.isEmpty();
	}

	/** Copy the plain values that have changed, and fail for any other difference. */
	void update() {
		// A lazy collection would repeat the query that found its owner, which may no
		// longer match, and then be empty.
		BatchFetchQueue queue = this.session.getPersistenceContextInternal().getBatchFetchQueue();
		this.entities.keySet().forEach((entry) -> queue.removeSubselect(entry.getEntityKey()));
		try {
			failUnlessDeleted(compare(Purpose.UPDATE), (_) -> true, Conflicts::outdated);
			if (this.matched.stream().anyMatch(EntityComparison::hasUpdates)) {
				copyValues();
			}
		}
		catch (OptimisticLockingFailureException ex) {
			// As a rollback would, so that a retry in the same request can succeed.
			this.session.clear();
			throw ex;
		}
	}

	/** Fail if a new value changes a hash code, so that a set loses its element. */
	private void copyValues() {
		List<LoadedCollection> intact = this.matched.stream()
			.flatMap((each) -> each.collections.stream())
			.filter(LoadedCollection::findsItsKeys)
			.toList();
		this.matched.stream().filter(EntityComparison::hasUpdates).forEach(EntityComparison::update);
		for (LoadedCollection each : intact) {
			if (!each.findsItsKeys()) {
				throw Conflicts.outdated(each.owner(), "a value has changed on which the hash code or the order of an"
						+ " element of its collection '" + each.name() + "' depends");
			}
		}
	}

	/** Fail for any difference, including a deleted row. */
	void check(Purpose purpose) {
		compare(purpose).forEach((entry, difference) -> {
			throw Conflicts.outdated(entry, difference);
		});
	}

	/**
	 * Read the rows of several entities that a flush is about to check one by one. Those
	 * that match then need no statement of their own. Nothing changes for the others.
	 * <p>
	 * The server may scan the table for a list of IDs. At {@code SERIALIZABLE}, that
	 * would lock other rows too, so that unrelated transactions conflict. A driver that
	 * caches the level can miss one that was set with SQL.
	 */
	void checkAhead() {
		if (this.entities.size() > 1 && this.session
			.doReturningWork(Connection::getTransactionIsolation) < Connection.TRANSACTION_SERIALIZABLE) {
			compare(this.entities.keySet(), RowReader.filtersOf(this.session), Purpose.WRITE, new HashMap<>());
		}
	}

	/**
	 * Fail for a changed entity that matches a filter. Any other that differs fails when
	 * it is used.
	 */
	void checkOnly(Predicate<EntityEntry> filter) {
		failUnlessDeleted(compare(Purpose.READ), filter, Conflicts::outdatedBeforeStatement);
	}

	private static void failUnlessDeleted(Map<EntityEntry, String> differences, Predicate<EntityEntry> filter,
			BiFunction<EntityEntry, String, RuntimeException> failure) {
		differences.forEach((entry, difference) -> {
			if (!difference.equals(EntityComparison.DELETED) && filter.test(entry)) {
				throw failure.apply(entry, difference);
			}
		});
	}

	/**
	 * Return the differences. A filter can have been enabled or disabled since an entity
	 * was loaded, so one that differs gets a second chance under the filters of that
	 * time.
	 */
	private Map<EntityEntry, String> compare(Purpose purpose) {
		Map<EntityEntry, String> differences = new LinkedHashMap<>();
		if (isEmpty()) {
			return differences;
		}
		List<Filter> enabled = RowReader.filtersOf(this.session);
		compare(this.entities.keySet(), enabled, purpose, differences);
		differences.keySet()
			.stream()
			.filter((entry) -> !EntityNotes.of(entry).filters.equals(enabled))
			.collect(Collectors.groupingBy((entry) -> EntityNotes.of(entry).filters))
			.forEach((filters, entries) -> compare(entries, filters, purpose, differences));
		differences.forEach(
				(entry, difference) -> EntityNotes.of(entry).markOutdated(difference.equals(EntityComparison.DELETED)));
		return differences;
	}

	private void compare(Collection<EntityEntry> entries, List<Filter> filters, Purpose purpose,
			Map<EntityEntry, String> differences) {
		AttributeValues values = new AttributeValues(this.session);
		RowReader.use(this.session, filters, (reader) -> {
			List<EntityComparison> comparisons = entries.stream()
				.map((entry) -> new EntityComparison(Objects.requireNonNull(this.entities.get(entry)), entry, values,
						reader))
				.toList();
			reader.prefetch(entries, comparisons.stream().flatMap((each) -> each.collections.stream()).toList(),
					this.loaders);
			for (EntityComparison comparison : comparisons) {
				String difference = comparison.run(purpose);
				if (difference != null) {
					differences.merge(comparison.entry, difference,
							(first, second) -> first.equals(EntityComparison.DELETED) ? second : first);
					continue;
				}
				differences.remove(comparison.entry);
				// A later read must still notice a column that no update writes.
				if (purpose != Purpose.WRITE || comparison.run(Purpose.READ) == null) {
					EntityNotes.of(comparison.entry).markCurrent();
				}
				this.matched.add(comparison);
				// The application may clear the session, and then save the entity.
				this.loads.record(comparison.entity, comparison.entry.getPersister());
			}
		});
	}

}
