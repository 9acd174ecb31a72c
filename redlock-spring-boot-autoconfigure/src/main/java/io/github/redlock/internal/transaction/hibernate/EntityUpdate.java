/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.github.redlock.internal.transaction.hibernate.EntityNotes.Replaced;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SelfDirtinessTracker;
import org.hibernate.jpa.event.spi.CallbackRegistry;
import org.hibernate.jpa.event.spi.CallbackType;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.ComponentType;
import org.hibernate.type.OneToOneType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

import org.springframework.core.annotation.AnnotationUtils;

/**
 * Brings one entity up to date. Each attribute has three values: the loaded one, the
 * current one in the entity, and the stored one in the row.
 *
 * <pre>
 * stored = loaded                     keep the current value, which may be pending
 * stored != loaded, current = loaded  take the stored value
 * both differ from the loaded value   fail, even if they are equal: both may have added 1
 * </pre>
 *
 * The version stays as it was loaded, so that Hibernate still reports its conflict.
 */
final class EntityUpdate {

	private final Object entity;

	private final EntityEntry entry;

	private final EntityPersister persister;

	private final Type[] types;

	private final AttributeValues values;

	/** The entity's counterpart in the {@link RowReader}. */
	private final Object row;

	private boolean updated;

	EntityUpdate(Object entity, EntityEntry entry, Object row, AttributeValues values) {
		this.row = row;
		this.entity = entity;
		this.entry = entry;
		this.persister = entry.getPersister();
		this.types = this.persister.getPropertyTypes();
		this.values = values;
	}

	Object entity() {
		return this.entity;
	}

	void updateAttributes(RowReader reader) {
		untracked(() -> copyAttributes(reader));
	}

	void updateCollections(List<PersistentCollection<?>> collections, RowReader reader) {
		for (PersistentCollection<?> collection : collections) {
			untracked(() -> new CollectionUpdate(collection, this.entry, this.values).applyFrom(this.row, reader));
		}
	}

	/** Make a change that bytecode enhancement must not take for the application's. */
	private void untracked(BooleanSupplier change) {
		SelfDirtinessTracker tracker = (this.entity instanceof SelfDirtinessTracker enhanced) ? enhanced : null;
		List<String> dirty = (tracker != null) ? List.of(tracker.$$_hibernate_getDirtyAttributes()) : List.of();
		if (change.getAsBoolean()) {
			this.updated = true;
			if (tracker != null) {
				tracker.$$_hibernate_clearDirtyAttributes();
				dirty.forEach(tracker::$$_hibernate_trackChange);
			}
		}
	}

	/** Copy the changes of the row into the entity, and return whether there were any. */
	private boolean copyAttributes(RowReader reader) {
		@Nullable Object[] known = EntityNotes.loadedState(this.entry);
		@Nullable Object[] loaded = (known != null) ? known : this.persister.getValues(this.entity);
		@Nullable Object[] stored = reader.values(this.row);
		boolean overwritten = isOverwritten();
		List<Integer> changed = new ArrayList<>(0);
		String incomparable = null;
		for (int i = 0; i < loaded.length; i++) {
			if (this.entry.getLoadedState() == null && LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(loaded[i])) {
				// Hibernate may have fetched the attribute of a read-only entity since.
				loaded[i] = this.persister.getValues(this.entity)[i];
			}
			if (!isColumnValue(i, loaded[i]) || (overwritten && this.persister.getPropertyUpdateability()[i])
					|| (this.types[i] instanceof OneToOneType && isOwnReference(loaded[i], stored[i]))) {
				continue;
			}
			if (LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(stored[i])) {
				stored[i] = reader.fetch(this.row, this.persister, i);
			}
			if (!this.values.same(this.types[i], loaded[i], stored[i]) && !isVersion(i)) {
				if (this.values.isComparable(this.types[i], stored[i])) {
					changed.add(i);
				}
				else {
					incomparable = name(i);
				}
			}
		}
		if (changed.isEmpty()) {
			return false;
		}
		if (incomparable != null) {
			throw Conflicts.unsafe(this.entry, "its attribute '" + incomparable + "' cannot be compared");
		}
		if (known == null && this.persister.isMutable()) {
			throw Conflicts.unsafe(this.entry, "it is read-only, and the values that it was loaded with are unknown");
		}
		changed.forEach((i) -> check(i, loaded, stored));
		for (int i : changed) {
			Object value = this.values.adopt(this.types[i], stored[i]);
			Object former = this.persister.getValue(this.entity, i);
			if (former != null && this.types[i].isMutable()) {
				EntityNotes.of(this.entry)
					.addReplaced(new Replaced(name(i), this.types[i], former, this.values.copy(this.types[i], former)));
			}
			this.persister.setValue(this.entity, i, value);
			loaded[i] = this.values.copy(this.types[i], value);
		}
		return true;
	}

	/**
	 * Return whether this transaction has written all updatable columns, and so has
	 * locked them. A difference is then its own doing, such as a rounded value or plain
	 * SQL.
	 */
	private boolean isOverwritten() {
		return this.entry.getLockMode() == LockMode.WRITE && this.persister.getPropertySpaces().length == 1
				&& AnnotationUtils.findAnnotation(this.persister.getMappedClass(), DynamicUpdate.class) == null;
	}

	/** The other entity's row has the column, so its insert can be ahead or pending. */
	private boolean isOwnReference(@Nullable Object loaded, @Nullable Object stored) {
		return this.values.isOwnWrite(loaded) || this.values.isOwnWrite(stored);
	}

	/** Omit collections, unloaded attributes, and those that only Hibernate declares. */
	private boolean isColumnValue(int attribute, @Nullable Object loaded) {
		Type type = this.types[attribute];
		return !type.isCollectionType() && !LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(loaded)
				&& !(type instanceof ComponentType embeddable && embeddable.isEmbedded())
				&& !(name(attribute).startsWith("_") && name(attribute).endsWith("Backref"));
	}

	private boolean isVersion(int attribute) {
		return this.persister.isVersioned()
				&& this.persister.getVersionMapping().getVersionAttribute().getStateArrayPosition() == attribute;
	}

	private void check(int attribute, @Nullable Object[] loaded, @Nullable Object[] stored) {
		// An entity can have been written before it was made read-only.
		if (isPending(attribute, loaded) && (this.entry.getLoadedState() != null || isPending(attribute, stored))) {
			throw Conflicts.bothChanged(this.entry, name(attribute));
		}
		if (!this.values.isReplaceable(this.types[attribute])) {
			throw Conflicts.unsafe(this.entry, "its embeddable '" + name(attribute) + "' has a collection or a parent");
		}
	}

	private boolean isPending(int attribute, @Nullable Object[] loaded) {
		return isColumnValue(attribute, loaded[attribute]) && !this.values.same(this.types[attribute],
				loaded[attribute], this.persister.getValue(this.entity, attribute));
	}

	/**
	 * Let the entity derive its transient state from its new values. A method that
	 * changes a persistent attribute, for example to decrypt it in place, makes that
	 * attribute look pending. It must not be applied to its own result.
	 */
	void repeatPostLoad() {
		CallbackRegistry callbacks = this.values.session().getFactory().getEventEngine().getCallbackRegistry();
		if (!this.updated
				|| !callbacks.hasRegisteredCallbacks(this.persister.getMappedClass(), CallbackType.POST_LOAD)) {
			return;
		}
		@Nullable Object[] before = this.persister.getValues(this.entity);
		@Nullable Object[] loaded = Objects.requireNonNullElse(EntityNotes.loadedState(this.entry), before);
		int[] pending = IntStream.range(0, loaded.length).filter((i) -> isPending(i, loaded)).toArray();
		callbacks.postLoad(this.entity);
		int[] altered = IntStream.of(pending).filter((i) -> isPending(i, before)).toArray();
		IntStream.of(altered).forEach((i) -> this.persister.setValue(this.entity, i, before[i]));
		if (altered.length > 0) {
			throw Conflicts.unsafe(this.entry, "its @PostLoad method changes the attribute '" + name(altered[0]) + "'");
		}
	}

	private String name(int attribute) {
		return this.persister.getPropertyNames()[attribute];
	}

}
