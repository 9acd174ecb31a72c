/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import jakarta.persistence.EntityManager;
import jakarta.persistence.FlushModeType;
import jakarta.persistence.Tuple;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.event.spi.EventSource;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.EmbeddableMappingType;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.ManyToOneType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

import org.springframework.core.annotation.AnnotationUtils;

/** Compares the loaded state of Hibernate entities with their rows. */
final class EntityStates {

	/** Stands for an attribute whose value is not known, and which is not compared. */
	private static final Object UNKNOWN = LazyPropertyInitializer.UNFETCHED_PROPERTY;

	/** The precisions of SQL time types, in nanoseconds, from seconds to microseconds. */
	private static final int[] PRECISIONS = { 1_000_000_000, 100_000_000, 10_000_000, 1_000_000, 100_000, 10_000,
			1_000 };

	private EntityStates() {
	}

	/**
	 * Return the attributes that Hibernate writes if the given ones have changed. It
	 * updates each affected table completely, unless the entity has dynamic updates.
	 */
	static BitSet writtenWith(BitSet changed, EntityPersister persister) {
		BitSet written = (BitSet) changed.clone();
		if (persister.getMappedClass().getDeclaredAnnotation(DynamicUpdate.class) == null) {
			String[] names = persister.getPropertyNames();
			Set<String> tables = changed.stream()
				.mapToObj((i) -> table(names[i], persister))
				.collect(Collectors.toSet());
			IntStream.range(0, names.length)
				.filter((i) -> tables.contains(table(names[i], persister)))
				.forEach(written::set);
		}
		return written;
	}

	private static String table(String attribute, EntityPersister persister) {
		AttributeMapping mapping = persister.findAttributeMapping(attribute);
		return (mapping != null && !mapping.isPluralAttributeMapping()) ? mapping.getContainingTableExpression() : "";
	}

	/**
	 * Return the name of an updatable attribute in which the row differs from the loaded
	 * state, or {@code null} if there is none.
	 * @param compared the indexes of the attributes to compare
	 * @param written whether the state was written to the row instead of read from it
	 */
	static @Nullable String findChange(BitSet compared, boolean written, EntityEntry entry, EventSource session) {
		@Nullable Object[] state = entry.getLoadedState();
		// Hibernate cannot read the snapshot of a row with an @Any reference.
		if (state == null || Arrays.stream(entry.getPersister().getPropertyTypes()).anyMatch(Type::isAnyType)) {
			return null;
		}
		EntityPersister persister = entry.getPersister();
		// The database supplies defaults for the columns that an insert omits.
		boolean omitsNulls = AnnotationUtils.findAnnotation(persister.getMappedClass(), DynamicInsert.class) != null;
		List<Attribute> attributes = new ArrayList<>();
		for (int i = 0; i < state.length; i++) {
			if (compared.get(i) && persister.getPropertyUpdateability()[i]
					&& (!written || persister.getPropertyInsertability()[i])) {
				flatten(persister.getPropertyNames()[i], persister.getPropertyTypes()[i], state[i], attributes);
			}
		}
		attributes.removeIf((attribute) -> attribute.hasCompositeKey(session)
				|| (written && (attribute.isRewritten() || (omitsNulls && attribute.value == null))));
		Map<String, @Nullable Object> row = readRow(attributes, entry, session);
		for (Attribute attribute : attributes) {
			Object stored = row.get(attribute.path);
			// A deleted row has no values. Hibernate itself rejects its update.
			if (row.containsKey(attribute.path) && attribute.differs(stored, attribute.value, session)
					&& !(written && isRoundingOf(stored, attribute.value))) {
				// A type without equals() differs even between two reads of the same row.
				if (attribute.type.isEntityType() || !attribute.differs(stored,
						readRow(attributes, entry, session).get(attribute.path), session)) {
					return attribute.path;
				}
			}
		}
		return null;
	}

	private static void flatten(String path, Type type, @Nullable Object value, List<Attribute> attributes) {
		if (UNKNOWN.equals(value)) {
			return;
		}
		if (type instanceof ComponentType embeddable) {
			EmbeddableMappingType mapping = embeddable.getMappingModelPart().getEmbeddableTypeDescriptor();
			// The attributes of these embeddables cannot always be selected separately.
			if (!mapping.isPolymorphic() && mapping.getAggregateMapping() == null) {
				for (int i = 0; i < embeddable.getSubtypes().length; i++) {
					String name = embeddable.getPropertyNames()[i];
					if (!(mapping.findAttributeMapping(name) instanceof SelectableMapping column)
							|| column.isUpdateable()) {
						flatten(path + "." + name, embeddable.getSubtypes()[i],
								(value != null) ? embeddable.getPropertyValue(value, i) : null, attributes);
					}
				}
			}
		}
		else if (type instanceof BasicType<?> || (type instanceof ManyToOneType && !path.contains("."))) {
			attributes.add(new Attribute(path, type, value));
		}
	}

	/** Return the current values of a row by path, or none if the row was deleted. */
	private static Map<String, @Nullable Object> readRow(List<Attribute> attributes, EntityEntry entry,
			EventSource session) {
		EntityPersister persister = entry.getPersister();
		Map<String, @Nullable Object> values = new HashMap<>();
		Object[] snapshot = persister.getDatabaseSnapshot(entry.getId(), session);
		for (int i = 0; snapshot != null && i < snapshot.length; i++) {
			values.put(persister.getPropertyNames()[i], snapshot[i]);
		}
		// The snapshot contains null for each embeddable, so select their attributes.
		List<String> embedded = attributes.stream().map(Attribute::path).filter((path) -> path.contains(".")).toList();
		if (!embedded.isEmpty()) {
			EntityManager entities = session;
			for (Tuple tuple : entities
				.createQuery("select e." + String.join(", e.", embedded) + " from " + persister.getEntityName()
						+ " e where id(e) = :id", Tuple.class)
				.setParameter("id", entry.getId())
				.setFlushMode(FlushModeType.COMMIT)
				.getResultList()) {
				for (int i = 0; i < embedded.size(); i++) {
					values.put(embedded.get(i), tuple.get(i));
				}
			}
		}
		return values;
	}

	/**
	 * Return whether the database can have turned a written value into the stored one.
	 */
	private static boolean isRoundingOf(@Nullable Object stored, @Nullable Object written) {
		if (stored instanceof BigDecimal rounded && written instanceof BigDecimal exact) {
			return exact.setScale(rounded.scale(), RoundingMode.HALF_UP).compareTo(rounded) == 0;
		}
		if (stored instanceof Double rounded && written instanceof Double exact) {
			return rounded == exact.floatValue() || (Double.isFinite(rounded) && Double.isFinite(exact)
					&& isRoundingOf(BigDecimal.valueOf(rounded), BigDecimal.valueOf(exact)));
		}
		if (stored instanceof String padded && written instanceof String text) {
			return padded.stripTrailing().equals(text.stripTrailing());
		}
		Instant rounded = toInstant(stored);
		Instant exact = toInstant(written);
		return rounded != null && exact != null
				&& Arrays.stream(PRECISIONS)
					.anyMatch((unit) -> rounded.get(ChronoField.NANO_OF_SECOND) % unit == 0
							&& Duration.between(rounded, exact).abs().compareTo(Duration.ofNanos(unit)) < 0);
	}

	private static @Nullable Instant toInstant(@Nullable Object value) {
		if (value instanceof Date date && !(value instanceof java.sql.Date || value instanceof java.sql.Time)) {
			return date.toInstant();
		}
		if (value instanceof LocalTime time) {
			return time.atDate(LocalDate.EPOCH).toInstant(ZoneOffset.UTC);
		}
		if (value instanceof LocalDateTime time) {
			return time.toInstant(ZoneOffset.UTC);
		}
		return (value instanceof Instant || value instanceof OffsetDateTime || value instanceof ZonedDateTime)
				? Instant.from((Temporal) value) : null;
	}

	/** The known value of a basic attribute or of a reference to another entity. */
	private record Attribute(String path, Type type, @Nullable Object value) {

		private boolean differs(@Nullable Object stored, @Nullable Object known, EventSource session) {
			return this.type.isModified(stored, known, new boolean[] { true }, session);
		}

		/** Return whether this is a reference whose key a database snapshot omits. */
		private boolean hasCompositeKey(EventSource session) {
			return this.type instanceof ManyToOneType reference && session.getFactory()
				.getMappingMetamodel()
				.getEntityDescriptor(reference.getAssociatedEntityName())
				.getIdentifierType() instanceof ComponentType;
		}

		/** Return whether databases store the value in a different form, as with JSON. */
		private boolean isRewritten() {
			return this.value instanceof OffsetTime || (this.value instanceof String
					&& this.type instanceof BasicType<?> basic && !basic.getJdbcType().isString());
		}

	}

}
