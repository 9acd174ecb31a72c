/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;

import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.metamodel.mapping.EntityValuedModelPart;
import org.hibernate.metamodel.mapping.ForeignKeyDescriptor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ObjectUtils;

/**
 * A collection, map or array of an entity whose elements the session has read or written.
 *
 * @param owner the entry of that entity
 * @param key the value by which the rows of the elements refer to the owner
 */
record LoadedCollection(EntityEntry owner, CollectionType type, CollectionPersister persister, Object key,
		PersistentCollection<?> contents) {

	/**
	 * Find the loaded collections in some states of an entity, also inside embeddables.
	 * The application can have replaced a collection of the loaded state.
	 */
	static List<LoadedCollection> of(EntityEntry owner, @Nullable Object[] loaded, @Nullable Object[] current,
			PersistenceContext context) {
		List<LoadedCollection> found = new ArrayList<>(0);
		if (owner.getPersister().hasCollections()) {
			BiConsumer<CollectionType, PersistentCollection<?>> add = (type, contents) -> {
				CollectionEntry state = (contents.wasInitialized() && !isAmong(found, contents))
						? context.getCollectionEntry(contents) : null;
				if (state != null && state.getLoadedPersister() != null) {
					found.add(new LoadedCollection(owner, type, state.getLoadedPersister(),
							Objects.requireNonNull(state.getLoadedKey()), contents));
				}
			};
			visit(owner.getPersister().getPropertyTypes(), current, context, add);
			visit(owner.getPersister().getPropertyTypes(), loaded, context, add);
		}
		return found;
	}

	@SuppressWarnings("ReferenceEquality") // A collection's equals() compares elements.
	private static boolean isAmong(List<LoadedCollection> found, PersistentCollection<?> contents) {
		for (LoadedCollection each : found) {
			if (each.contents == contents) {
				return true;
			}
		}
		return false;
	}

	/** Return whether a flush writes a collection of an entity with the given state. */
	static boolean isAnyWritten(EntityEntry owner, @Nullable Object[] state, PersistenceContext context) {
		if (!owner.getPersister().hasCollections()) {
			return false;
		}
		AtomicBoolean written = new AtomicBoolean();
		visit(owner.getPersister().getPropertyTypes(), state, context, (_, contents) -> {
			CollectionEntry entry = context.getCollectionEntry(contents);
			if (contents.isDirty() || entry == null || entry.getLoadedPersister() == null) {
				written.set(true);
			}
		});
		return written.get();
	}

	/**
	 * Return whether the elements store the association, so that the application need not
	 * maintain this collection.
	 */
	boolean isInverse() {
		return this.persister.isInverse() || isStoredBy((_) -> true);
	}

	/** Return whether some attributes of an element store its link to the owner. */
	boolean isStoredBy(IntPredicate attributes) {
		return this.persister.getAttributeMapping().getElementDescriptor() instanceof EntityValuedModelPart element
				&& Columns.areWrittenBy(link().getKeyPart(), element.getEntityMappingType().getEntityPersister(),
						attributes);
	}

	/** Return whether this collection writes the join table of another one. */
	boolean owns(LoadedCollection other) {
		return !isInverse() && link().getKeyTable().equals(other.link().getKeyTable());
	}

	private ForeignKeyDescriptor link() {
		return this.persister.getAttributeMapping().getKeyDescriptor();
	}

	/** Return whether a set or a map finds each of its keys, whose values can change. */
	boolean findsItsKeys() {
		Object keys = (this.contents instanceof Map<?, ?> map) ? map.keySet() : this.contents;
		return !(keys instanceof Set<?> set) || set.stream().allMatch(set::contains);
	}

	String name() {
		return this.persister.getAttributeMapping().getAttributeName();
	}

	private static void visit(Type[] types, @Nullable Object[] values, PersistenceContext context,
			BiConsumer<CollectionType, PersistentCollection<?>> visitor) {
		for (int i = 0; i < types.length; i++) {
			Object value = values[i];
			if (value == null || LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(value)) {
				continue;
			}
			if (types[i] instanceof CollectionType type && (ObjectUtils.isArray(value)
					? context.getCollectionHolder(value) : value) instanceof PersistentCollection<?> contents) {
				visitor.accept(type, contents);
			}
			else if (types[i] instanceof ComponentType embeddable && !embeddable.isEmbedded()) {
				visit(embeddable.getSubtypes(), embeddable.getPropertyValues(value), context, visitor);
			}
		}
	}

}
