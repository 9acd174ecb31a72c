/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.internal.aop.key.MethodDescription;
import io.github.redlock.internal.client.DeferredResults;
import org.jspecify.annotations.Nullable;

import org.springframework.core.CollectionFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ResolvableType;

/**
 * The empty result that the caller receives when a method is skipped because its lock was
 * not acquired.
 *
 * @param type the return type, or the value type if the method returns a future
 * @param future whether the method returns a future
 */
record SkippedResult(Class<?> type, boolean future) {

	private static final Map<Class<?>, Object> EMPTY = Map.of(Optional.class, Optional.empty(), OptionalInt.class,
			OptionalInt.empty(), OptionalLong.class, OptionalLong.empty(), OptionalDouble.class, OptionalDouble.empty(),
			Iterable.class, List.of());

	/**
	 * Determine the empty result for a method.
	 * @throws io.github.redlock.RedlockConfigurationException if the return type has no
	 * empty value
	 */
	static SkippedResult of(Method method, Class<?> targetClass, ResultKind kind) {
		boolean future = kind == ResultKind.FUTURE || kind == ResultKind.ASYNC;
		boolean suspending = KotlinDetector.isSuspendingFunction(method);
		ResolvableType returned = ResolvableType.forMethodReturnType(method, targetClass);
		Class<?> type = suspending ? new MethodParameter(method, -1).getParameterType()
				: (future ? returned.getGeneric(0) : returned).toClass();
		SkippedResult result = new SkippedResult(type, future);
		String problem = (kind == ResultKind.PUBLISHER && !suspending) ? publisherProblem(type)
				: result.problem(method);
		if (problem != null) {
			throw new MethodDescription(method).unsupported(
					"a skipped call needs an empty result, but the return type " + type.getName() + " " + problem,
					"Return void, a List, Set or Map, an Optional such as OptionalInt, or a nullable type");
		}
		return result;
	}

	private static @Nullable String publisherProblem(Class<?> type) {
		ReactiveAdapter adapter = DeferredResults.adapter(type);
		return (adapter != null && adapter.supportsEmpty()) ? null : "cannot be empty";
	}

	private @Nullable String problem(Method method) {
		if (this.type.isPrimitive() && this.type != void.class) {
			return "has no empty value";
		}
		try {
			return (value() == null && isNeverNull(method)) ? "is not nullable" : null;
		}
		catch (RuntimeException ex) {
			return "cannot be instantiated: " + ex.getMessage();
		}
	}

	/**
	 * Return whether the method is a Kotlin function with a non-nullable return type.
	 */
	private boolean isNeverNull(Method method) {
		return !this.future && this.type != void.class && !this.type.getName().equals("kotlin.Unit")
				&& KotlinDetector.isKotlinType(method.getDeclaringClass()) && KotlinDetector.isKotlinReflectPresent()
				&& !new MethodParameter(method, -1).isOptional();
	}

	/**
	 * Create the empty result. Each skipped call receives a new collection or map,
	 * because the caller may modify it.
	 */
	@Nullable Object get() {
		return this.future ? CompletableFuture.completedFuture(value()) : value();
	}

	private @Nullable Object value() {
		if (this.type.isArray()) {
			return Array.newInstance(this.type.getComponentType(), 0);
		}
		if (Collection.class.isAssignableFrom(this.type)) {
			return CollectionFactory.createCollection(this.type, 0);
		}
		return Map.class.isAssignableFrom(this.type) ? CollectionFactory.createMap(this.type, 0) : EMPTY.get(this.type);
	}

}
