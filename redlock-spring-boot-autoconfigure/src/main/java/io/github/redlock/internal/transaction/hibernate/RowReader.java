/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

import org.hibernate.CacheMode;
import org.hibernate.Filter;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionBuilder;
import org.hibernate.SessionFactory;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.BatchFetchQueue;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.exception.SQLGrammarException;
import org.hibernate.internal.FilterImpl;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.jspecify.annotations.Nullable;

/**
 * Reads the current rows of a session's entities as separate objects, in a temporary
 * session on the same connection. The application's session would return its old objects,
 * and a refresh would discard their pending changes and replace their collections.
 */
final class RowReader {

	private static final int BATCH_SIZE = 1000;

	private static final ThreadLocal<@Nullable RowReader> ACTIVE = new ThreadLocal<>();

	private final SessionImplementor session;

	private RowReader(SessionImplementor session) {
		this.session = session;
	}

	/**
	 * Return whether this thread is reading, and so may be in a {@code @PostLoad} method.
	 */
	static boolean isActive() {
		return ACTIVE.get() != null;
	}

	static boolean owns(SessionImplementor session) {
		RowReader reader = ACTIVE.get();
		return reader != null && reader.session.equals(session);
	}

	static void use(SessionImplementor original, Consumer<RowReader> work) {
		original.doWork((connection) -> {
			// PostgreSQL reads a large object only in a transaction.
			boolean autoCommit = connection.getAutoCommit();
			if (autoCommit) {
				connection.setAutoCommit(false);
			}
			else if (!original.isTransactionInProgress()
					&& connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED) {
				// The request's earlier query has left its snapshot on the connection.
				connection.commit();
			}
			try (Session session = open(original, connection)) {
				RowReader reader = new RowReader(session.unwrap(SessionImplementor.class));
				ACTIVE.set(reader);
				// Some filters are enabled automatically.
				List.copyOf(reader.session.getLoadQueryInfluencers().getEnabledFilterNames())
					.forEach(session::disableFilter);
				original.getLoadQueryInfluencers().getEnabledFilters().values().forEach(reader::enable);
				work.accept(reader);
			}
			finally {
				ACTIVE.remove();
				if (autoCommit) {
					connection.setAutoCommit(true);
				}
			}
		});
	}

	private static Session open(SessionImplementor original, Connection connection) {
		// The implementor's own method has another return type in each version.
		SessionFactory factory = original.getFactory();
		SessionBuilder builder = factory.withOptions().connection(connection);
		Object tenant = original.getTenantIdentifierValue();
		Session session = ((tenant != null) ? builder.tenantIdentifier(tenant) : builder).autoJoinTransactions(false)
			.openSession();
		session.setHibernateFlushMode(FlushMode.MANUAL);
		session.setCacheMode(CacheMode.IGNORE);
		return session;
	}

	/** Hibernate 6 exposes the arguments of a filter only in its implementation. */
	private void enable(Filter original) {
		Filter filter = this.session.enableFilter(original.getName());
		((FilterImpl) original).getParameters().forEach((name, value) -> {
			if (value instanceof Collection<?> values) {
				filter.setParameterList(name, values);
			}
			else {
				filter.setParameter(name, value);
			}
		});
	}

	/** Return the row of each entry, or {@code null} for one that was deleted. */
	List<@Nullable Object> read(List<EntityEntry> entries) {
		BatchFetchQueue queue = this.session.getPersistenceContextInternal().getBatchFetchQueue();
		this.session.setFetchBatchSize(Math.min(entries.size(), BATCH_SIZE));
		entries.forEach((entry) -> queue.addBatchLoadableEntityKey(entry.getEntityKey()));
		List<@Nullable Object> rows = new ArrayList<>(entries.size());
		for (EntityEntry entry : entries) {
			Object row = this.session.getPersistenceContextInternal().getEntity(entry.getEntityKey());
			if (row == null || !Hibernate.isInitialized(row)) {
				row = load(entry);
			}
			rows.add(entry.getPersister().isInstance(row) ? row : null);
		}
		// A batch of collections would include those that the application has not loaded.
		this.session.setFetchBatchSize(1);
		return rows;
	}

	private @Nullable Object load(EntityEntry entry) {
		try {
			return Hibernate.unproxy(this.session.internalLoad(entry.getEntityName(), entry.getId(), true, true));
		}
		catch (SQLGrammarException ex) {
			throw Conflicts.unreadable(entry, ex);
		}
	}

	/** Return the values of a row, as they were before any {@code @PostLoad} method. */
	@Nullable Object[] values(Object row) {
		EntityEntry entry = this.session.getPersistenceContextInternal().getEntry(row);
		return Objects.requireNonNull(EntityNotes.loadedState(entry));
	}

	/** Read an attribute that bytecode enhancement has made lazy. */
	@Nullable Object fetch(Object row, EntityPersister persister, int attribute) {
		return ((LazyPropertyInitializer) persister).initializeLazyProperty(persister.getPropertyNames()[attribute],
				row, this.session);
	}

	/** Return the current contents of a row's collection, map or array. */
	Object collection(Object row, CollectionType type, Object key) {
		Object contents = type.getCollection(key, this.session, row, false);
		Hibernate.initialize(contents);
		return contents;
	}

}
