/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.TypeHelper;
import org.jspecify.annotations.Nullable;

/** An update that a flush has prepared, and that Hibernate can still discard. */
final class PreparedUpdate {

	/** A copy of the entity's values after its callbacks. */
	final @Nullable Object[] state;

	/** The positions of the attributes that Hibernate considers changed. */
	final int[] dirty;

	PreparedUpdate(FlushEntityEvent event) {
		EntityPersister persister = event.getEntityEntry().getPersister();
		this.state = event.getPropertyValues().clone();
		this.dirty = event.getDirtyProperties();
		TypeHelper.deepCopy(this.state, persister.getPropertyTypes(), persister.getPropertyCheckability(), this.state,
				event.getSession());
	}

}
