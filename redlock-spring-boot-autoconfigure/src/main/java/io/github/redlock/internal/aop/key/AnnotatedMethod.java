/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.ScheduledLock;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.core.annotation.MergedAnnotation;

/**
 * The method whose parameters a lock expression can use. Parameter names come from the
 * declaration that has the annotation, because an overriding method may use different
 * names.
 *
 * @param method the method of the target class
 * @param declaration the annotated declaration, which provides the parameter names
 * @param description describes the method in error messages
 */
public record AnnotatedMethod(Method method, Method declaration, MethodDescription description) {

	static final ParameterNameDiscoverer PARAMETER_NAMES = new DefaultParameterNameDiscoverer();

	public static AnnotatedMethod of(MergedAnnotation<DistributedLock> annotation, Method method,
			Class<?> targetClass) {
		MethodDescription description = new MethodDescription(method,
				annotation.getRoot().getType().equals(ScheduledLock.class));
		Object source = annotation.getSource();
		if (source instanceof Method declaration) {
			return new AnnotatedMethod(method, declaration, description);
		}
		// For a type-level annotation, take the parameter names from the method
		// declaration in the annotated type.
		Method declaration = (source instanceof Class<?> type) ? Stream.of(type.getDeclaredMethods())
			.filter((candidate) -> isImplementedBy(candidate, method, targetClass))
			.findFirst()
			.orElse(method) : method;
		return new AnnotatedMethod(method, declaration, description);
	}

	/**
	 * Return whether {@code method} implements {@code declared}, taking generic parameter
	 * types into account.
	 */
	public static boolean isImplementedBy(Method declared, Method method, Class<?> targetClass) {
		return declared.getName().equals(method.getName()) && declared.getParameterCount() == method.getParameterCount()
				&& !declared.isBridge() && (Arrays.equals(declared.getParameterTypes(), method.getParameterTypes())
						|| AopUtils.getMostSpecificMethod(declared, targetClass).equals(method));
	}

	/**
	 * Return the parameter names, or an empty list if the class file does not contain
	 * them.
	 */
	List<String> parameterNames() {
		@Nullable String[] names = PARAMETER_NAMES.getParameterNames(this.declaration);
		return (names != null) ? Arrays.stream(names).filter(Objects::nonNull).toList() : List.of();
	}

	/** Return the index of the parameter if an expression is only that, or else -1. */
	public int parameterIndex(String expression) {
		int named = parameterNames().stream().map((name) -> "#" + name).toList().indexOf(expression.strip());
		return (named >= 0) ? named
				: IntStream.range(0, this.method.getParameterCount())
					.filter((i) -> List.of("#p" + i, "#a" + i).contains(expression.strip()))
					.findFirst()
					.orElse(-1);
	}

	/** Return the variables that an expression can use. */
	List<String> variables() {
		Stream<String> indexed = IntStream.range(0, this.method.getParameterCount())
			.boxed()
			.flatMap((i) -> Stream.of("p" + i, "a" + i));
		return Stream.of(parameterNames().stream(), indexed, Stream.of("root", "this"))
			.flatMap((names) -> names)
			.map((name) -> "#" + name)
			.toList();
	}

}
