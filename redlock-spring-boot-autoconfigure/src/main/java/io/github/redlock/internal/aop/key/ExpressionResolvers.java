/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.key;

import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.core.NativeDetector;
import org.springframework.expression.MethodResolver;
import org.springframework.expression.PropertyAccessor;
import org.springframework.expression.TypeLocator;
import org.springframework.expression.spel.support.ReflectiveMethodResolver;
import org.springframework.expression.spel.support.ReflectivePropertyAccessor;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.expression.spel.support.StandardTypeLocator;

/**
 * Finds the classes and members that one expression names. All evaluations of the
 * expression share these resolvers, which are thread-safe and remember what they have
 * found. New ones would repeat each search, including its failed attempts.
 */
final class ExpressionResolvers {

	private final TypeLocator types;

	private final List<PropertyAccessor> properties;

	private final List<MethodResolver> methods;

	/**
	 * Create resolvers that find classes with the application's class loader. SpEL's
	 * default is the loader of the calling thread. On the common pool, that loader cannot
	 * see into a packaged JAR. With DevTools, it finds a second copy of the class, so an
	 * {@code instanceof} in a condition would be false, and the method would run
	 * unlocked.
	 */
	ExpressionResolvers(@Nullable ClassLoader classLoader) {
		this.types = new StandardTypeLocator(classLoader);
		boolean image = NativeDetector.inNativeImage();
		this.properties = List.of(image ? new SupertypePropertyAccessor() : new ReflectivePropertyAccessor());
		this.methods = List.of(image ? new SupertypeMethodResolver() : new ReflectiveMethodResolver());
	}

	void applyTo(StandardEvaluationContext context) {
		context.setTypeLocator(this.types);
		context.setPropertyAccessors(this.properties);
		context.setMethodResolvers(this.methods);
	}

}
