/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.internal.DefaultInitializeCollectionEventListener;
import org.hibernate.loader.ast.internal.CollectionLoaderSingleKey;
import org.hibernate.loader.ast.internal.SingleIdEntityLoaderStandardImpl;
import org.hibernate.loader.ast.spi.BatchLoaderFactory;
import org.hibernate.loader.ast.spi.CollectionBatchLoader;
import org.hibernate.loader.ast.spi.EntityBatchLoader;
import org.hibernate.metamodel.mapping.BasicValuedModelPart;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.persister.collection.AbstractCollectionPersister;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.AbstractEntityPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.query.spi.QueryOptions;

/**
 * Keeps the queries with which a {@link RowReader} reads many rows of one persistence
 * unit. Hibernate would generate their SQL for each lock, because it keeps only the
 * queries for the mapped batch size. Each method does nothing if a filter or a custom
 * query applies, and the reader then loads the row as usual. This class is thread-safe.
 */
final class BatchLoaders {

	static final int MAX_SIZE = 1000;

	private final Map<Key, EntityBatchLoader<?>> entities = new ConcurrentHashMap<>();

	private final Map<Key, CollectionBatchLoader> collections = new ConcurrentHashMap<>();

	/**
	 * Load an entity together with the queued ones of its type.
	 * @return whether its row was requested
	 */
	boolean load(EntityPersister persister, Object id, SessionImplementor session) {
		LoadQueryInfluencers influencers = session.getLoadQueryInfluencers();
		if (influencers.hasEnabledFilters() || !influencers.effectivelyBatchLoadable(persister)
				|| !canBePadded(persister.getIdentifierMapping())
				|| !(persister instanceof AbstractEntityPersister standard)
				|| !(standard.getSingleIdLoader() instanceof SingleIdEntityLoaderStandardImpl
						|| standard.getSingleIdLoader() instanceof EntityBatchLoader)) {
			return false;
		}
		this.entities
			.computeIfAbsent(Key.of(persister.getEntityName(), session),
					(key) -> factory(session).createEntityBatchLoader(key.size, persister, influencers))
			.load(id, QueryOptions.NONE.getLockOptions(), session.isDefaultReadOnly(), session);
		return true;
	}

	/** Load a collection together with the queued ones of its role. */
	void load(PersistentCollection<?> lazy, CollectionPersister persister, Object owner, SessionImplementor session) {
		LoadQueryInfluencers influencers = session.getLoadQueryInfluencers();
		if (!influencers.hasEnabledFilters() && influencers.effectivelyBatchLoadable(persister)
				&& canBePadded(persister.getAttributeMapping().getKeyDescriptor().getKeyPart())
				&& persister instanceof AbstractCollectionPersister standard
				&& (standard.getCollectionLoader() instanceof CollectionLoaderSingleKey
						|| standard.getCollectionLoader() instanceof CollectionBatchLoader)) {
			this.collections
				.computeIfAbsent(Key.of(persister.getRole(), session),
						(key) -> factory(session).createCollectionBatchLoader(key.size, influencers,
								persister.getAttributeMapping(), session.getFactory()))
				.load(owner, session);
			DefaultInitializeCollectionEventListener.handlePotentiallyEmptyCollection(lazy,
					session.getPersistenceContextInternal(), owner, persister);
		}
	}

	/**
	 * Hibernate fills a batch with {@code null}, which a converter may reject, and which
	 * can keep MySQL from using the index of a composite key.
	 */
	static boolean canBePadded(ModelPart key) {
		return key instanceof BasicValuedModelPart column && column.getJdbcMapping().getValueConverter() == null;
	}

	private static BatchLoaderFactory factory(SessionImplementor session) {
		return session.getFactory().getServiceRegistry().requireService(BatchLoaderFactory.class);
	}

	private record Key(String name, int size) {

		/** Round the batch size up to a power of two, so that a type has few queries. */
		static Key of(String name, SessionImplementor session) {
			int size = Math.max(session.getFetchBatchSize(), 2);
			return new Key(name, Math.min(Integer.highestOneBit(size - 1) * 2, MAX_SIZE));
		}

	}

}
