/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import jakarta.persistence.EntityManager;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SelfDirtinessTracker;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * States the only way in which a lock may change a result. If the lock begins outside a
 * transaction, each entity of the request shows the plain values that a new session would
 * load: those of committed SQL statements, and the defaults of columns. A pending change
 * stays, and so does a value that the database has only rounded or padded. Collections,
 * associations, embeddables and versions never change.
 */
final class Refresh {

	private Refresh() {
	}

	static void copyCommittedValues(EntityManager view) {
		try (EntityManager fresh = view.getEntityManagerFactory().createEntityManager()) {
			for (Map.Entry<Object, EntityEntry> each : view.unwrap(SessionImplementor.class)
				.getPersistenceContextInternal()
				.reentrantSafeEntityEntries()) {
				EntityEntry entry = each.getValue();
				Object row = fresh.find(entry.getPersister().getMappedClass(), entry.getId());
				if (row != null && entry.getLoadedState() != null) {
					copy(Hibernate.unproxy(row), each.getKey(), entry);
				}
			}
		}
	}

	private static void copy(Object row, Object entity, EntityEntry entry) {
		EntityPersister persister = entry.getPersister();
		Object[] loaded = entry.getLoadedState();
		Object[] current = persister.getValues(entity);
		Object[] stored = persister.getValues(row);
		SelfDirtinessTracker tracker = (entity instanceof SelfDirtinessTracker enhanced) ? enhanced : null;
		List<String> dirty = (tracker != null) ? List.of(tracker.$$_hibernate_getDirtyAttributes()) : List.of();
		for (int i = 0; i < stored.length; i++) {
			if (isPlain(stored[i]) && (loaded[i] == null || isPlain(loaded[i]))
					&& !persister.getPropertyNames()[i].equals("version") && Objects.equals(loaded[i], current[i])
					&& !Objects.equals(rounded(loaded[i]), rounded(stored[i]))) {
				persister.setValue(entity, i, stored[i]);
				loaded[i] = stored[i];
			}
		}
		if (tracker != null) {
			tracker.$$_hibernate_clearDirtyAttributes();
			dirty.forEach(tracker::$$_hibernate_trackChange);
		}
	}

	private static boolean isPlain(@Nullable Object value) {
		return value instanceof Number || value instanceof String || value instanceof LocalDateTime;
	}

	private static @Nullable Object rounded(@Nullable Object value) {
		if (value instanceof BigDecimal decimal) {
			return decimal.setScale(2, RoundingMode.HALF_UP);
		}
		if (value instanceof LocalDateTime time) {
			return time.truncatedTo(ChronoUnit.SECONDS);
		}
		return (value instanceof String text) ? text.stripTrailing() : value;
	}

}
