/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.type.BasicType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The value of one column, with an {@code equals} that compares what the database stores.
 * The value's own method does not suffice for an application's class, as with JSON or a
 * converter. It can be missing, or compare only an ID.
 */
record BasicValue(Type type, Object value, SessionImplementor session) {

	/** The depth at which a structure is taken for a cycle. */
	private static final int MAX_DEPTH = 12;

	@Override
	@SuppressWarnings("ReferenceEquality") // Its own equals() may compare only an ID.
	public boolean equals(@Nullable Object other) {
		if (!(other instanceof BasicValue that)) {
			return false;
		}
		if (this.value == that.value) {
			return true;
		}
		if (isSimple(this.value) || (!this.type.isMutable() && this.type.isEqual(this.value, that.value))) {
			return this.type.isEqual(this.value, that.value);
		}
		// The stored form varies if it is salted, or lists the elements of a set.
		return Objects.deepEquals(storedForm(), that.storedForm())
				|| Objects.equals(structure(this.value, 0), structure(that.value, 0));
	}

	@Override
	public int hashCode() {
		return isSimple(this.value) ? this.type.getHashCode(this.value) : 0;
	}

	private static boolean isSimple(Object value) {
		return value instanceof Enum<?>
				|| (isFromJdk(value.getClass()) && !(value instanceof Collection<?> || value instanceof Map<?, ?>));
	}

	private static boolean isFromJdk(Class<?> type) {
		return type.getPackageName().startsWith("java.");
	}

	private @Nullable Object storedForm() {
		try {
			return (this.type instanceof BasicType<?> basic && basic.getValueConverter() != null)
					? basic.convertToRelationalValue(this.value)
					: this.type.disassemble(this.value, this.session, null);
		}
		catch (ClassCastException | UnsupportedOperationException _) {
			// A custom type that is never cached need not have such a form.
			return new Object();
		}
	}

	/** Return the contents of an application's object as lists, sets and maps. */
	private static @Nullable Object structure(@Nullable Object value, int depth) {
		if (depth > MAX_DEPTH) {
			return new Object();
		}
		if (ObjectUtils.isArray(value)) {
			return structure(Arrays.asList(ObjectUtils.toObjectArray(value)), depth);
		}
		if (value instanceof BigDecimal decimal) {
			// A JSON column of MySQL returns 1.5 for 1.50.
			return decimal.stripTrailingZeros();
		}
		if (value == null || isSimple(value)) {
			return value;
		}
		if (value instanceof Map<?, ?> map) {
			return structure(map.entrySet()
				.stream()
				.map((entry) -> Arrays.asList(entry.getKey(), entry.getValue()))
				.collect(Collectors.toSet()), depth);
		}
		List<@Nullable Object> parts = new ArrayList<>();
		if (value instanceof Collection<?> elements) {
			elements.forEach((element) -> parts.add(structure(element, depth + 1)));
			return (value instanceof Set<?>) ? List.of(parts.size(), new HashSet<>(parts)) : parts;
		}
		ReflectionUtils.doWithFields(value.getClass(),
				(field) -> parts.add((!isFromJdk(field.getDeclaringClass()) && field.trySetAccessible())
						? structure(field.get(value), depth + 1) : new Object()),
				(field) -> !Modifier.isStatic(field.getModifiers()));
		// A native image can hide all fields.
		return parts.isEmpty() ? new Object() : List.of(value.getClass(), parts);
	}

}
