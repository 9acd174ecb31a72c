/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.scope.ThreadScopes;
import io.github.redlock.internal.transaction.ThreadTransactions;
import io.github.redlock.internal.transaction.Warnings;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.FlushEntityEventListener;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.persister.entity.EntityPersister;

import org.springframework.orm.ObjectOptimisticLockingFailureException;

/**
 * Prevents an update under a lock from overwriting a row that changed before the lock was
 * acquired. Hibernate does not reload an entity that is already in the persistence
 * context.
 * <p>
 * This listener records the entities that are loaded under a lock, and those that are
 * written. Every other entity is older than all locks, so a read without a lock stores
 * nothing. Before an entity is updated under a lock that is newer than the entity, the
 * listener compares its loaded state with the row. A detached entity has no loaded state,
 * so merging it only causes a warning. Entities with a version are ignored, because
 * Hibernate checks them itself.
 * <p>
 * This class is thread-safe. It may use only the part of Hibernate's SPI that is binary
 * compatible from Hibernate 6.6 to 7.4.
 */
public final class StaleEntityDetector
		implements PostLoadEventListener, PostInsertEventListener, MergeEventListener, FlushEntityEventListener {

	private final WeakIdentityMap<History> histories = new WeakIdentityMap<>();

	private final Warnings warnings = new Warnings(true);

	private StaleEntityDetector() {
	}

	/** Add a detector to each persistence unit whose provider is Hibernate. */
	public static void register(Collection<EntityManagerFactory> factories) {
		// Several beans can expose the same persistence unit.
		factories.stream().flatMap(StaleEntityDetector::listeners).distinct().forEach(StaleEntityDetector::register);
	}

	private static Stream<EventListenerRegistry> listeners(EntityManagerFactory factory) {
		try {
			return Stream.ofNullable(factory.unwrap(SessionFactoryImplementor.class))
				.map((sessions) -> sessions.getEventEngine().getListenerRegistry());
		}
		catch (PersistenceException ex) {
			return Stream.empty();
		}
	}

	private static void register(EventListenerRegistry registry) {
		StaleEntityDetector detector = new StaleEntityDetector();
		registry.appendListeners(EventType.POST_LOAD, detector);
		registry.appendListeners(EventType.POST_INSERT, detector);
		registry.appendListeners(EventType.MERGE, detector);
		registry.appendListeners(EventType.FLUSH_ENTITY, detector);
	}

	private static boolean isTracked(EntityPersister persister) {
		return persister.isMutable() && !persister.isVersioned();
	}

	@Override
	public void onPostLoad(PostLoadEvent event) {
		if (isTracked(event.getPersister()) && ThreadScopes.get().holdsLock()) {
			this.histories.put(event.getEntity(), new History(DefaultLockHandle.latestSequence()));
		}
	}

	@Override
	public void onPostInsert(PostInsertEvent event) {
		if (isTracked(event.getPersister())) {
			History history = new History(DefaultLockHandle.latestSequence());
			history.changed.set(0, event.getState().length);
			this.histories.put(event.getEntity(), history);
		}
	}

	@Override
	public boolean requiresPostCommitHandling(EntityPersister persister) {
		return false;
	}

	@Override
	public void onMerge(MergeEvent event) {
		List<LockScope> scopes = ThreadTransactions.exclusiveScopes();
		if (scopes.isEmpty() || !Hibernate.isInitialized(event.getOriginal())) {
			return;
		}
		Object original = Hibernate.unproxy(event.getOriginal());
		PersistenceContext context = event.getSession().getPersistenceContextInternal();
		EntityEntry copy = context.getEntry(Hibernate.unproxy(event.getResult()));
		// A row that does not exist yet, or that this transaction has written, is safe.
		if (context.getEntry(original) == null && copy != null && isTracked(copy.getPersister())
				&& copy.getLockMode() != LockMode.WRITE) {
			LockScope innermost = scopes.stream()
				.filter(LockScope::isRunning)
				.reduce((outer, inner) -> inner)
				.orElse(scopes.get(0));
			History history = this.histories.get(original);
			if (history == null || history.loadedAfter < innermost.sequence()) {
				this.warnings.detachedEntity(innermost, copy.getPersister().getEntityName());
			}
		}
	}

	@Override
	public void onMerge(MergeEvent event, MergeContext copiedAlready) {
		onMerge(event);
	}

	@Override
	public void onFlushEntity(FlushEntityEvent event) {
		EntityEntry entry = event.getEntityEntry();
		int[] dirtyProperties = event.getDirtyProperties();
		if (dirtyProperties == null || dirtyProperties.length == 0 || entry.getStatus() != Status.MANAGED
				|| !entry.isExistsInDatabase() || !isTracked(entry.getPersister())) {
			return;
		}
		History history = this.histories.get(event.getEntity());
		if (history == null) {
			history = new History(0);
			this.histories.put(event.getEntity(), history);
		}
		boolean written = !history.changed.isEmpty();
		if (entry.getLockMode() != LockMode.WRITE) {
			history.changed.clear();
		}
		BitSet dirty = new BitSet();
		Arrays.stream(dirtyProperties).forEach(dirty::set);
		check(event, history, dirty, written);
		history.changed.or(dirty);
	}

	private void check(FlushEntityEvent event, History history, BitSet dirty, boolean written) {
		List<LockScope> scopes = ThreadTransactions.exclusiveScopes();
		LockScope latest = scopes.isEmpty() ? null : scopes.get(scopes.size() - 1);
		if (latest == null || history.loadedAfter >= latest.sequence()) {
			return;
		}
		EntityEntry entry = event.getEntityEntry();
		String name = entry.getPersister().getEntityName();
		BitSet verified = history.verifiedUnder(latest);
		// The database locks a row that this transaction has written.
		verified.or(EntityStates.writtenWith(history.changed, entry.getPersister()));
		BitSet unverified = EntityStates.writtenWith(dirty, entry.getPersister());
		unverified.andNot(verified);
		if (unverified.isEmpty()) {
			return;
		}
		// An earlier lock may protect the entity.
		if (history.loadedAfter < scopes.get(0).sequence()) {
			this.warnings.staleEntity(latest, name);
		}
		String changed = EntityStates.findChange(unverified, written, entry, event.getSession());
		if (changed != null) {
			throw new ObjectOptimisticLockingFailureException(name, entry.getId(),
					"The " + name + " entity with ID " + entry.getId() + " was loaded before the lock on "
							+ latest.handle().resources() + " was acquired, and its attribute '" + changed
							+ "' has changed since. " + Warnings.STALE_ENTITY_FIX,
					null);
		}
		verified.or(unverified);
	}

	/**
	 * What has happened to one entity. Attributes are identified by their index. Only the
	 * session of the entity uses the mutable state.
	 */
	private static final class History {

		/**
		 * The {@linkplain DefaultLockHandle#latestSequence() latest lock} when it was
		 * loaded or inserted.
		 */
		private final long loadedAfter;

		/** The attributes that the last transaction to write the entity has changed. */
		private final BitSet changed = new BitSet();

		private final BitSet verified = new BitSet();

		private long verifyingLock;

		private History(long loadedAfter) {
			this.loadedAfter = loadedAfter;
		}

		/**
		 * Return the modifiable set of attributes that have matched the row under a lock.
		 */
		private BitSet verifiedUnder(LockScope lock) {
			if (this.verifyingLock != lock.sequence()) {
				this.verifyingLock = lock.sequence();
				this.verified.clear();
			}
			return this.verified;
		}

	}

}
