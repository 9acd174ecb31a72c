package io.github.redlock.internal.transaction;

import java.util.List;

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

	/** Add the detector to a persistence unit, unless its provider is not Hibernate. */
	public static void register(EntityManagerFactory factory) {
		EventListenerRegistry registry;
		try {
			registry = factory.unwrap(SessionFactoryImplementor.class).getEventEngine().getListenerRegistry();
		}
		catch (PersistenceException ex) {
			return;
		}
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
		record(event.getEntity(), event.getPersister());
	}

	@Override
	public void onPostInsert(PostInsertEvent event) {
		record(event.getEntity(), event.getPersister());
	}

	@Override
	public void onPostUpdate(PostUpdateEvent event) {
		record(event.getEntity(), event.getPersister());
	}

	@Override
	public boolean requiresPostCommitHandling(EntityPersister persister) {
		return false;
	}

	private void record(Object entity, EntityPersister persister) {
		if (persister.isMutable() && !persister.isVersioned()) {
			Read read = this.reads.get(entity);
			if (read == null) {
				read = new Read();
				this.reads.put(entity, read);
			}
			read.state = EntityStates.immutablePart(persister.getPropertyTypes(), persister.getValues(entity));
			read.sequence = HeldLock.latestSequence();
			read.merged = false;
		}
	}

	/** Let the managed copy of a detached entity take over the age of its state. */
	@Override
	public void onMerge(MergeEvent event) {
		Object original = event.getOriginal();
		Read read = Hibernate.isInitialized(original) ? this.reads.get(Hibernate.unproxy(original)) : null;
		Object copy = (read != null) ? Hibernate.unproxy(event.getResult()) : null;
		if (read != null && copy != null && !read.equals(this.reads.get(copy))) {
			read.merged = true;
			this.reads.put(copy, read);
		}
	}

	@Override
	public void onMerge(MergeEvent event, MergeContext copiedAlready) {
		onMerge(event);
	}

	@Override
	public void onFlushEntity(FlushEntityEvent event) {
		int[] dirty = event.getDirtyProperties();
		EntityEntry entry = event.getEntityEntry();
		GuardedTransaction transaction = (dirty != null && dirty.length > 0 && entry.getStatus() == Status.MANAGED)
				? GuardedTransaction.find() : null;
		Read read = (transaction != null) ? this.reads.get(event.getEntity()) : null;
		// A row that this transaction has written is locked, so it cannot have changed.
		if (transaction == null || read == null || (!read.merged && entry.getLockMode() == LockMode.WRITE)) {
			return;
		}
		List<LockScope> scopes = transaction.exclusiveScopes();
		if (scopes.isEmpty() || read.sequence >= scopes.get(scopes.size() - 1).sequence()) {
			return;
		}
		LockScope latest = scopes.get(scopes.size() - 1);
		EntityPersister persister = entry.getPersister();
		// An entity that was loaded under an earlier lock may be protected by that lock.
		if (read.sequence < scopes.get(0).sequence()) {
			this.warnings.staleEntity(latest, persister.getEntityName());
		}
		String changed = EntityStates.findChange(read.merged ? read.state : entry.getLoadedState(), entry,
				event.getSession());
		if (changed != null) {
			throw new ObjectOptimisticLockingFailureException(persister.getEntityName(), entry.getId(),
					"The " + persister.getEntityName() + " entity with ID " + entry.getId()
							+ " was loaded before the lock on " + latest.handle().resources()
							+ " was acquired, and its attribute '" + changed + "' has changed since. "
							+ Warnings.RELOAD,
					null);
		}
		read.sequence = latest.sequence();
	}

	/** The most recent time at which an entity is known to have matched its row. */
	private static final class Read {

		/** The {@linkplain HeldLock#latestSequence() latest lock} at that time. */
		private volatile long sequence;

		/** The state at that time, for use after the entity has been detached. */
		private volatile @Nullable Object[] state = {};

		/** Whether that state was since merged into a more recently loaded entity. */
		private volatile boolean merged;

	}

}
