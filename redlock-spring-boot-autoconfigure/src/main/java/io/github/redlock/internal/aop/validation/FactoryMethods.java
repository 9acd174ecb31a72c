/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.internal.aop.key.MethodDescription;

import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/**
 * Rejects a lock on a {@code @Bean} method that returns a runner or a function. Such a
 * lock would cover the creation of that object instead of its work.
 */
final class FactoryMethods {

	private static final List<String> RUNNERS = List.of("org.springframework.boot.ApplicationRunner",
			"org.springframework.boot.CommandLineRunner");

	/** An ordinary class can also implement these, but a lambda has no other work. */
	private static final List<Class<?>> INITIALIZERS = List.of(InitializingBean.class,
			SmartInitializingSingleton.class);

	private FactoryMethods() {
	}

	static void check(Method method) {
		if (isRunnerOrFunction(method.getReturnType()) && AnnotatedElementUtils.hasAnnotation(method, Bean.class)) {
			throw new MethodDescription(method).unsupported(
					"the lock would cover only the creation of the bean, so the "
							+ method.getReturnType().getSimpleName() + " that the method returns would run without it",
					"Remove the annotation, and call redlock.run or a locked method of another bean from that object");
		}
	}

	private static boolean isFunction(Class<?> type) {
		return type.isAnnotationPresent(FunctionalInterface.class)
				|| Stream.of(type.getInterfaces()).anyMatch(FactoryMethods::isFunction);
	}

	private static boolean isRunnerOrFunction(Class<?> type) {
		return INITIALIZERS.contains(type) || (type.isInterface() && isFunction(type))
				|| type.getPackageName().equals("kotlin.jvm.functions")
				|| ClassUtils.getAllInterfacesForClassAsSet(type)
					.stream()
					.map(Class::getName)
					.anyMatch(RUNNERS::contains);
	}

}
