/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import org.hibernate.Hibernate;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.type.OneToOneType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the loaded state of one-to-one references that have no column of their own. A
 * flush stores their change through the other entity, and leaves that state as it was, so
 * the change would look pending forever.
 */
final class InverseReferences {

	private InverseReferences() {
	}

	static void settle(Object entity, EntityEntry entry, PersistenceContext context) {
		@Nullable Object[] loaded = entry.getLoadedState();
		Type[] types = entry.getPersister().getPropertyTypes();
		for (int i = 0; loaded != null && i < types.length; i++) {
			if (types[i] instanceof OneToOneType type
					&& !LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(loaded[i])) {
				Object current = entry.getPersister().getValue(entity, i);
				Object former = loaded[i];
				if ((current != null) ? isStored(current, type, entity, context) : former != null
						&& Hibernate.isInitialized(former) && !isStored(former, type, entity, context)) {
					loaded[i] = current;
				}
			}
		}
	}

	/** Return whether the row of another entity is known to refer to the given one. */
	@SuppressWarnings("ReferenceEquality") // A session has one object for each row.
	private static boolean isStored(Object other, OneToOneType type, Object entity, PersistenceContext context) {
		EntityEntry entry = Hibernate.isInitialized(other) ? context.getEntry(Hibernate.unproxy(other)) : null;
		if (entry == null || !entry.isExistsInDatabase()) {
			return false;
		}
		String mappedBy = type.getRHSUniqueKeyPropertyName();
		if (mappedBy == null || entry.getLoadedState() == null) {
			return true;
		}
		Object owner = entry.getLoadedValue(mappedBy);
		return owner != null && Hibernate.isInitialized(owner) && Hibernate.unproxy(owner) == entity;
	}

}
