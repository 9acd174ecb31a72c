/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Collectors;

import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.collection.spi.PersistentIdentifierBag;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ObjectUtils;

/**
 * Brings one loaded collection up to date, by the same rules as an {@link EntityUpdate}.
 * The collection is refilled instead of replaced, because the application may still
 * change it through an earlier reference.
 */
final class CollectionUpdate {

	private final PersistentCollection<?> collection;

	private final CollectionEntry state;

	private final CollectionPersister persister;

	private final EntityEntry owner;

	private final AttributeValues values;

	private final Attribute attribute;

	private final Type elementType;

	CollectionUpdate(PersistentCollection<?> collection, EntityEntry owner, AttributeValues values) {
		this.collection = collection;
		this.state = values.session().getPersistenceContextInternal().getCollectionEntry(collection);
		this.persister = Objects.requireNonNull(this.state.getLoadedPersister());
		this.owner = owner;
		this.values = values;
		EntityPersister entity = owner.getPersister();
		this.attribute = Objects
			.requireNonNull(find(entity.getPropertyTypes(), entity.getValues(collection.getOwner())));
		this.elementType = this.attribute.type.getElementType(values.session().getFactory());
	}

	/** Find the collection among some attributes, or inside an embeddable. */
	private @Nullable Attribute find(Type[] types, @Nullable Object[] current) {
		for (int i = 0; i < types.length; i++) {
			if (types[i] instanceof CollectionType type && type.getRole().equals(this.persister.getRole())) {
				return new Attribute(type, current[i]);
			}
			if (types[i] instanceof ComponentType embeddable && !embeddable.isEmbedded()) {
				Attribute found = find(embeddable.getSubtypes(), embeddable.getPropertyValues(current[i]));
				if (found != null) {
					return found;
				}
			}
		}
		return null;
	}

	/** Copy the changes of the database, and return whether there were any. */
	boolean applyFrom(Object row, RowReader reader) {
		Object key = Objects.requireNonNull(this.state.getLoadedKey());
		Object snapshot = this.collection.getStoredSnapshot();
		// An immutable collection has no snapshot.
		List<Element> loaded = elements((snapshot != null) ? snapshot : this.collection.getValue());
		Object stored = withoutOwnInserts(reader.collection(row, this.attribute.type, key), loaded);
		List<Element> fresh = elements(stored);
		boolean changed = !count(loaded).equals(count(fresh))
				&& (loaded.size() != fresh.size() || contents(stored).values()
					.stream()
					.allMatch((each) -> this.values.isComparable(this.elementType, each)));
		if (changed && mayBePartial() && !count(loaded).keySet().containsAll(fresh)) {
			throw Conflicts.unsafe(this.owner,
					"a query of this transaction may have fetched only a part of its collection '" + name() + "'");
		}
		if (changed || hasMisplacedElement()) {
			if (isPending(loaded)) {
				throw Conflicts.bothChanged(this.owner, name());
			}
		}
		else if (!isReordered(fresh) || isPending(loaded)) {
			return false;
		}
		refill(stored);
		return true;
	}

	/**
	 * Omit the children that this transaction has linked itself, as an identity key does
	 * before the flush. The application maintains them in the collection, or is about to.
	 */
	private Object withoutOwnInserts(Object stored, List<Element> loaded) {
		if (!this.persister.isInverse() || this.persister.hasIndex()) {
			return stored;
		}
		Set<Element> known = new HashSet<>(loaded);
		return contents(stored).values()
			.stream()
			.filter((child) -> !this.values.isOwnWrite(child)
					|| known.contains(new Element(null, this.values.comparable(this.elementType, child))))
			.toList();
	}

	/**
	 * A fetch join with a condition loads a part of a collection. If the caller's
	 * transaction goes on to work on that part, further elements must not appear in it.
	 * Hibernate resets the lock mode of an entity at the end of a transaction.
	 */
	private boolean mayBePartial() {
		return this.persister.isLazy() && this.owner.getLockMode() != LockMode.NONE
				&& this.values.session().isTransactionInProgress()
				&& !EntityNotes.of(this.owner).isComplete(this.persister.getRole());
	}

	/** A change of an element can move it within a collection with {@code @OrderBy}. */
	private boolean isReordered(List<Element> fresh) {
		return this.persister.hasOrdering() && !elements(this.collection.getValue()).equals(fresh);
	}

	/**
	 * Return whether an update has changed the hash code or the rank of an entity in a
	 * set, or among the keys of a map.
	 */
	@SuppressWarnings("unchecked")
	private boolean hasMisplacedElement() {
		Object keys = (this.collection instanceof Map<?, ?> map) ? map.keySet() : this.collection;
		if (!(keys instanceof Set<?> set)
				|| set.stream().noneMatch((key) -> key != null && this.values.isEntity(key))) {
			return false;
		}
		List<Object> elements = new ArrayList<>(set);
		if (set instanceof SortedSet<?> sorted) {
			elements.sort((Comparator<Object>) sorted.comparator());
			return !elements.equals(new ArrayList<>(set));
		}
		return !set.containsAll(elements);
	}

	/** Assigning another collection is a change too, even if it is equal. */
	@SuppressWarnings("ReferenceEquality")
	private boolean isPending(List<Element> loaded) {
		return this.attribute.current != this.collection.getValue()
				|| !count(loaded).equals(count(elements(this.collection.getValue())));
	}

	@SuppressWarnings("unchecked")
	private void refill(Object stored) {
		if (this.persister.isArray() || this.collection instanceof PersistentIdentifierBag
				|| !this.values.isReplaceable(this.elementType)) {
			throw Conflicts.unsafe(this.owner,
					"its collection '" + name() + "' is an array, has a @CollectionId, or has elements with a parent");
		}
		Map<@Nullable Object, @Nullable Object> adopted = new LinkedHashMap<>();
		contents(stored).forEach(
				(key, value) -> adopted.put(this.values.adoptKey(key), this.values.adopt(this.elementType, value)));
		if (this.collection instanceof Map<?, ?> map) {
			map.clear();
			((Map<@Nullable Object, @Nullable Object>) map).putAll(adopted);
		}
		else {
			((Collection<?>) this.collection).clear();
			((Collection<@Nullable Object>) this.collection).addAll(adopted.values());
		}
		// Take a new snapshot, so that the flush neither writes nor removes an orphan.
		this.state.postInitialize(this.collection, this.values.session());
		this.collection.clearDirty();
		EntityNotes.of(this.owner).markComplete(this.persister.getRole());
	}

	/** Return the entries of a map, or the elements of anything else by position. */
	private static Map<?, ?> contents(Object container) {
		if (container instanceof Map<?, ?> map) {
			return map;
		}
		Map<Integer, @Nullable Object> byPosition = new LinkedHashMap<>();
		Collection<?> elements = (container instanceof Collection<?> list) ? list
				: Arrays.asList(ObjectUtils.toObjectArray(container));
		elements.forEach((element) -> byPosition.put(byPosition.size(), element));
		return byPosition;
	}

	private List<Element> elements(Object container) {
		List<Element> elements = new ArrayList<>();
		contents(container).forEach((key, value) -> elements
			.add(new Element(this.persister.hasIndex() ? this.values.comparableKey(key) : null,
					this.values.comparable(this.elementType, value))));
		return elements;
	}

	private static Map<Element, Long> count(List<Element> elements) {
		return elements.stream().collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
	}

	private String name() {
		return this.persister.getAttributeMapping().getAttributeName();
	}

	/** The declaration of the collection, and the value that its owner has now. */
	private record Attribute(CollectionType type, @Nullable Object current) {
	}

	private record Element(@Nullable Object index, @Nullable Object value) {
	}

}
