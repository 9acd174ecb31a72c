/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.expression.spel.support.ReflectivePropertyAccessor;

/**
 * Finds a getter that a native image hides, through the {@link Supertypes} of its class.
 * <p>
 * For the property {@code active}, SpEL prefers {@code getActive()} to
 * {@code isActive()}, and that to {@code active()}. A class without hints could add the
 * first form to an interface that declares another, so only the first form is certain to
 * be the getter that the JVM calls.
 */
class SupertypePropertyAccessor extends ReflectivePropertyAccessor {

	@Override
	protected @Nullable Method findGetterForProperty(String property, Class<?> type, boolean mustBeStatic) {
		Method listed = super.findGetterForProperty(property, type, mustBeStatic);
		if (mustBeStatic) {
			return listed;
		}
		return Stream.concat(Stream.ofNullable(listed), inheritedGetters(property, type))
			.min(Comparator.comparing((getter) -> Form.of(getter, property)))
			.filter((getter) -> getter.equals(listed) || Form.of(getter, property) == Form.GET
					|| Supertypes.describeFully(type))
			.orElse(null);
	}

	/** The JVM prefers a getter, so a field must not replace one that was rejected. */
	@Override
	protected @Nullable Field findField(String property, Class<?> type, boolean mustBeStatic) {
		boolean hasGetter = !mustBeStatic && inheritedGetters(property, type).findAny().isPresent();
		return hasGetter ? null : super.findField(property, type, mustBeStatic);
	}

	private Stream<Method> inheritedGetters(String property, Class<?> type) {
		return Supertypes.of(type)
			.map((supertype) -> super.findGetterForProperty(property, supertype, false))
			.filter(Objects::nonNull)
			.filter((getter) -> !Modifier.isStatic(getter.getModifiers()));
	}

	/** The forms of a getter's name, in SpEL's order of preference. */
	private enum Form {

		GET, IS, PLAIN;

		static Form of(Method getter, String property) {
			if (getter.getName().equals(property)) {
				return PLAIN;
			}
			return getter.getName().startsWith("is") ? IS : GET;
		}

	}

}
