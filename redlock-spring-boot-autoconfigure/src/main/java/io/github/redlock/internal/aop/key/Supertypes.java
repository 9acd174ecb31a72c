/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The supertypes through which an expression calls a hidden method in a native image.
 * <p>
 * An image <em>hides</em> each method that has no hint: reflection does not list it, even
 * if it overrides a method that has one. The build knows that a parameter is a
 * {@code List}, and registers {@code List.isEmpty()}, but it cannot know which class a
 * caller will pass. Calling the method of {@code List} runs the same code as calling the
 * hidden one.
 * <p>
 * A supertype does not reveal the methods that the class adds, however. If SpEL would
 * prefer one of those on the JVM, the image would silently compute another key.
 * {@link SupertypeMethodResolver} and {@link SupertypePropertyAccessor} therefore find
 * nothing if a class hides a method that one of its own could beat. The call then fails,
 * and its message names the hint to add. They cannot notice a class that adds an overload
 * without overriding any.
 */
public final class Supertypes {

	private Supertypes() {
	}

	/**
	 * Return all interfaces and superclasses of a type. Each comes after its own
	 * supertypes, because the most general declaration of a method is the one that the
	 * build has most likely registered. An image can list a method that it cannot call.
	 */
	public static Stream<Class<?>> of(Class<?> type) {
		return Stream.concat(Stream.of(type.getInterfaces()), Stream.ofNullable(type.getSuperclass()))
			.flatMap((parent) -> Stream.concat(of(parent), Stream.of(parent)))
			.distinct();
	}

	/**
	 * Return whether a class adds no method that could give another result than those of
	 * its supertypes. A JDK proxy and a lambda add none. SpEL cannot call those of an
	 * internal class of the JDK, such as the one behind a {@code Path}, on the JVM
	 * either. The collections of the JDK and Kotlin add only synonyms, such as
	 * {@code getSize()}.
	 */
	static boolean describeFully(Class<?> type) {
		Module module = type.getModule();
		boolean internal = module.isNamed()
				&& !(Modifier.isPublic(type.getModifiers()) && module.isExported(type.getPackageName()));
		boolean standardCollection = (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type))
				&& (type.getName().startsWith("java.") || type.getName().startsWith("kotlin."));
		return Proxy.isProxyClass(type) || type.isSynthetic() || internal || standardCollection;
	}

}
