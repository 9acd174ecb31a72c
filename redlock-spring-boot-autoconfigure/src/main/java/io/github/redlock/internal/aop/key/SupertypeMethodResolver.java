/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.AccessException;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.MethodExecutor;
import org.springframework.expression.MethodResolver;
import org.springframework.expression.spel.support.ReflectiveMethodExecutor;
import org.springframework.expression.spel.support.ReflectiveMethodResolver;

/**
 * Finds a method that a native image hides, through the {@link Supertypes} of its class.
 * SpEL chooses among the methods of all of them at once, so that it sees the same
 * overloads as on the JVM.
 * <p>
 * Suppose that an interface declares {@code of(Object)}, and that a class without hints
 * adds {@code of(Long)}. For a {@code Long}, the JVM calls the latter, which the image
 * cannot see. If a class hides a method, the chosen overload must therefore match the
 * classes of the arguments exactly, so that no other could be preferred.
 * <p>
 * SpEL 7.1.1 also rates some overloads as equally close, such as {@code of(long)} and
 * {@code of(Object)}, and calls the one that reflection lists first. An image can list
 * them in another order than the JVM, so such a call fails. The JDK and Spring's
 * utilities are exempt, because their overloads agree, as for {@code String.valueOf(#id)}
 * or for {@code StringUtils.hasText(null)}.
 */
class SupertypeMethodResolver extends ReflectiveMethodResolver {

	private final MethodResolver inReverseOrder = new ReflectiveMethodResolver() {

		@Override
		protected Method[] getMethods(Class<?> type) {
			Method[] methods = SupertypeMethodResolver.this.getMethods(type);
			Collections.reverse(Arrays.asList(methods));
			return methods;
		}

	};

	@Override
	public @Nullable MethodExecutor resolve(EvaluationContext context, Object target, String name,
			List<TypeDescriptor> arguments) throws AccessException {
		if (!(super.resolve(context, target, name, arguments) instanceof ReflectiveMethodExecutor executor)) {
			return null;
		}
		Method method = executor.getMethod();
		if (!matchesExactly(method, arguments) && mayHideOverload(target, name)) {
			return null;
		}
		if (this.inReverseOrder.resolve(context, target, name, arguments) instanceof ReflectiveMethodExecutor other
				&& mayDisagree(method, other.getMethod())) {
			throw new EvaluationException("The call matches both " + method + " and " + other.getMethod()
					+ ", so a native image could choose another one than the JVM. Rename one of them, or call the right one"
					+ " from a method that has no overloads");
		}
		return executor;
	}

	private boolean mayHideOverload(Object target, String name) {
		// In T(Long).toString(#id), the target is a class that the build has registered.
		return !(target instanceof Class) && !Supertypes.describeFully(target.getClass())
				&& hiddenMethods(target.getClass()).anyMatch((method) -> method.getName().equals(name));
	}

	private static boolean mayDisagree(Method first, Method second) {
		return !Arrays.equals(first.getParameterTypes(), second.getParameterTypes()) && !Stream.of(first, second)
			.map((method) -> method.getDeclaringClass().getName())
			.allMatch((type) -> type.startsWith("java.") || type.startsWith("org.springframework.util."));
	}

	@Override
	protected Method[] getMethods(Class<?> type) {
		return Stream.concat(listedMethods(type), hiddenMethods(type)).toArray(Method[]::new);
	}

	/** Return one declaration of each method that only a supertype lists. */
	private Stream<Method> hiddenMethods(Class<?> type) {
		Set<Signature> seen = listedMethods(type).map(Signature::new).collect(Collectors.toCollection(HashSet::new));
		return Supertypes.of(type)
			.flatMap(this::listedMethods)
			.filter((method) -> !Modifier.isStatic(method.getModifiers()) && seen.add(new Signature(method)));
	}

	private Stream<Method> listedMethods(Class<?> type) {
		return Stream.of(type.getMethods()).filter((method) -> isCandidateForInvocation(method, type));
	}

	/** The type of a {@code null} argument is {@code null}, and matches no class. */
	private static boolean matchesExactly(Method method, List<TypeDescriptor> arguments) {
		return !method.isVarArgs() && Arrays.equals(method.getParameterTypes(),
				arguments.stream().map((argument) -> (argument != null) ? argument.getType() : null).toArray());
	}

	private record Signature(String name, List<Class<?>> parameterTypes) {

		Signature(Method method) {
			this(method.getName(), List.of(method.getParameterTypes()));
		}

	}

}
