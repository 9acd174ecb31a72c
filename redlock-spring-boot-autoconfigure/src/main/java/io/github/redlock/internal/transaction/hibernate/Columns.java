/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.sql.Blob;
import java.sql.Clob;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.OneToOneType;
import org.hibernate.type.Type;

/**
 * Finds the columns that Hibernate writes. Some are mapped twice: a foreign key is often
 * both an association and a number. Only one of them is written, and Hibernate does not
 * update the other.
 */
final class Columns {

	private Columns() {
	}

	/**
	 * Return whether an entity writes all columns of another part of the model.
	 * @param attributes selects the attributes that count besides the ID
	 */
	static boolean areWrittenBy(ModelPart part, EntityPersister entity, IntPredicate attributes) {
		Set<String> written = of(entity.getIdentifierMapping());
		for (int i = 0; i < entity.getPropertyNames().length; i++) {
			if (isWritable(entity, i) && isDeclared(entity, i) && attributes.test(i)) {
				written.addAll(of(entity.getAttributeMapping(i)));
			}
		}
		Set<String> columns = of(part);
		return !columns.isEmpty() && written.containsAll(columns);
	}

	static boolean isWritable(EntityPersister entity, int attribute) {
		return entity.getPropertyInsertability()[attribute] || entity.getPropertyUpdateability()[attribute];
	}

	/** Return whether an update of an entity writes an attribute of the application. */
	static boolean isUpdated(EntityPersister entity, int attribute) {
		return entity.getPropertyUpdateability()[attribute] && isDeclared(entity, attribute)
				&& !(entity.getPropertyTypes()[attribute] instanceof OneToOneType);
	}

	/**
	 * Return whether the update of some dirty attributes writes the given one. Hibernate
	 * writes all columns of their tables, unless the entity has {@code @DynamicUpdate}.
	 */
	static boolean isUpdatedWith(EntityPersister entity, int attribute, int[] dirty) {
		String table = entity.getAttributeMapping(attribute).getContainingTableExpression();
		return isUpdated(entity, attribute) && IntStream.of(dirty)
			.anyMatch((i) -> entity.isDynamicUpdate() ? i == attribute
					: table.equals(entity.getAttributeMapping(i).getContainingTableExpression()));
	}

	/** Return whether the update of some dirty attributes writes a large object. */
	static boolean updatesLargeObject(EntityPersister entity, int[] dirty) {
		Type[] types = entity.getPropertyTypes();
		for (int i = 0; i < types.length; i++) {
			if (types[i] instanceof BasicType<?> basic && (Blob.class.isAssignableFrom(basic.getJavaType())
					|| Clob.class.isAssignableFrom(basic.getJavaType())) && isUpdatedWith(entity, i, dirty)) {
				return true;
			}
		}
		return false;
	}

	/** Hibernate adds an attribute of its own for the key of a parent's collection. */
	static boolean isDeclared(EntityPersister entity, int attribute) {
		String name = entity.getPropertyNames()[attribute];
		return !(name.startsWith("_") && name.endsWith("Backref"));
	}

	private static Set<String> of(ModelPart part) {
		Set<String> names = new HashSet<>();
		part.forEachSelectable(
				(_, column) -> names.add((column.getContainingTableExpression() + "." + column.getSelectionExpression())
					.toLowerCase(Locale.ROOT)));
		return names;
	}

}
