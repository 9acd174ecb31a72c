/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.internal.scope.HeldLock;
import io.github.redlock.internal.scope.LockScope;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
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
import org.hibernate.event.spi.PostUpdateEvent;
import org.hibernate.event.spi.PostUpdateEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

import org.springframework.orm.ObjectOptimisticLockingFailureException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Prevents an update under a lock from overwriting a row that changed before the lock was
 * acquired. Hibernate does not reload an entity that is already in the persistence
 * context, and it merges a detached entity without comparing it with the row.
 * <p>
 * This listener records when each entity was last read or written. Before an entity is
 * updated under a lock that is newer than that, the listener compares the state that the
 * entity had then with the row. Other updates cost no query. Entities with a version are
 * ignored, because Hibernate checks them itself.
 * <p>
 * This class is thread-safe. It may use only the part of Hibernate's SPI that is binary
 * compatible from Hibernate 6.6 to 7.4.
 */
public final class StaleEntityDetector implements PostLoadEventListener, PostInsertEventListener,
		PostUpdateEventListener, MergeEventListener, FlushEntityEventListener {

	private final WeakIdentityMap<Read> reads = new WeakIdentityMap<>();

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
		// Record the state before the application's @PostLoad methods change it.
		registry.prependListeners(EventType.POST_LOAD, detector);
		registry.appendListeners(EventType.POST_INSERT, detector);
		registry.appendListeners(EventType.POST_UPDATE, detector);
		registry.appendListeners(EventType.MERGE, detector);
		registry.appendListeners(EventType.FLUSH_ENTITY, detector);
	}

	@Override
	public void onPostLoad(PostLoadEvent event) {
		if (isTracked(event.getPersister())) {
			this.reads.put(event.getEntity(), new Read().set(HeldLock.latestSequence(),
					EntityStates.immutableState(event.getEntity(), event.getPersister()), false));
		}
	}

	@Override
	public void onPostInsert(PostInsertEvent event) {
		recordWrite(event.getEntity(), event.getPersister());
	}

	@Override
	public void onPostUpdate(PostUpdateEvent event) {
		recordWrite(event.getEntity(), event.getPersister());
	}

	@Override
	public boolean requiresPostCommitHandling(EntityPersister persister) {
		return false;
	}

	private static boolean isTracked(EntityPersister persister) {
		return persister.isMutable() && !persister.isVersioned();
	}

	private void recordWrite(Object entity, EntityPersister persister) {
		if (isTracked(persister)) {
			long sequence = HeldLock.latestSequence();
			Read previous = this.reads.get(entity);
			Origin origin = (previous != null) ? previous.origin : null;
			Read read = new Read().set(sequence, EntityStates.immutableState(entity, persister), true);
			read.origin = origin;
			this.reads.put(entity, read);
			Read detached = (origin != null) ? origin.get() : null;
			if (origin != null && detached != null) {
				// The application may merge the same detached entity again.
				afterCommit(() -> detached.set(sequence, origin.mergedState, true));
			}
		}
	}

	private static void afterCommit(Runnable action) {
		if (!TransactionSynchronizationManager.isSynchronizationActive()) {
			action.run();
			return;
		}
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
			@Override
			public void afterCommit() {
				action.run();
			}
		});
	}

	/** Let the managed copy of a detached entity take over the age of its state. */
	@Override
	public void onMerge(MergeEvent event) {
		Object original = Hibernate.isInitialized(event.getOriginal()) ? Hibernate.unproxy(event.getOriginal()) : null;
		Read detached = (original != null) ? this.reads.get(original) : null;
		if (original == null || detached == null) {
			return;
		}
		Object copy = Hibernate.unproxy(event.getResult());
		Read read = this.reads.get(copy);
		if (detached.equals(read)) {
			return;
		}
		if (read == null || read.origin == null || !read.origin.refersTo(detached)) {
			read = new Read().set(detached.sequence, detached.state, detached.written);
			read.merged = true;
			this.reads.put(copy, read);
		}
		read.origin = new Origin(detached,
				EntityStates.immutableState(original, event.getSession().getEntityPersister(null, original)));
	}

	@Override
	public void onMerge(MergeEvent event, MergeContext copiedAlready) {
		onMerge(event);
	}

	@Override
	public void onFlushEntity(FlushEntityEvent event) {
		GuardedTransaction transaction = GuardedTransaction.find();
		Read read = (transaction != null) ? this.reads.get(event.getEntity()) : null;
		if (transaction == null || read == null || !isUpdated(event, read)) {
			return;
		}
		List<LockScope> scopes = transaction.exclusiveScopes();
		if (scopes.isEmpty() || read.sequence >= scopes.get(scopes.size() - 1).sequence()) {
			return;
		}
		EntityEntry entry = event.getEntityEntry();
		LockScope latest = scopes.get(scopes.size() - 1);
		EntityPersister persister = entry.getPersister();
		// An earlier lock, or an earlier write in this transaction, may protect the
		// entity.
		if (read.sequence < scopes.get(0).sequence() && (read.merged || entry.getLockMode() != LockMode.WRITE)) {
			this.warnings.staleEntity(latest, persister.getEntityName(), read.merged);
		}
		String changed = EntityStates.findChange(read.merged ? read.state : entry.getLoadedState(), read.written, entry,
				event.getSession());
		if (changed != null) {
			throw new ObjectOptimisticLockingFailureException(persister.getEntityName(), entry.getId(),
					"The " + persister.getEntityName() + " entity with ID " + entry.getId()
							+ " was loaded before the lock on " + latest.handle().resources()
							+ " was acquired, and its attribute '" + changed + "' has changed since. "
							+ Warnings.staleEntityFix(read.merged),
					null);
		}
		read.sequence = latest.sequence();
	}

	/** Return whether the application has changed an entity whose row can be stale. */
	private static boolean isUpdated(FlushEntityEvent event, Read read) {
		EntityEntry entry = event.getEntityEntry();
		if (entry.getStatus() != Status.MANAGED) {
			return false;
		}
		boolean dirty = event.getDirtyProperties() != null && event.getDirtyProperties().length > 0;
		// A merged entity is not dirty if another holder has made the same change, for
		// example by incrementing the same counter.
		return dirty || (read.merged && !Arrays.deepEquals(read.state,
				EntityStates.immutableState(event.getEntity(), entry.getPersister())));
	}

	/** The most recent time at which an entity is known to have matched its row. */
	private static final class Read {

		/** The detached entity that was merged into this one, if any. */
		private volatile @Nullable Origin origin;

		/** The {@linkplain HeldLock#latestSequence() latest lock} at that time. */
		private volatile long sequence;

		/** The state at that time, for use after the entity has been detached. */
		private volatile @Nullable Object[] state = {};

		/** Whether the state was written, so that the database may have adjusted it. */
		private volatile boolean written;

		/** Whether the state is that of the origin instead of the loaded state. */
		private volatile boolean merged;

		private Read set(long sequence, @Nullable Object[] state, boolean written) {
			this.sequence = sequence;
			this.state = state;
			this.written = written;
			return this;
		}

	}

	/**
	 * Refers to the read of a detached entity. The reference is weak, because the result
	 * of one merge is often the argument of the next, which would form an endless chain.
	 */
	private static final class Origin extends WeakReference<Read> {

		private final @Nullable Object[] mergedState;

		private Origin(Read read, @Nullable Object[] mergedState) {
			super(read);
			this.mergedState = mergedState;
		}

	}

}
