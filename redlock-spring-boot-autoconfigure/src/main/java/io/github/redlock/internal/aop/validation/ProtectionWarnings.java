/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.lang.reflect.Method;
import java.util.List;

import io.github.redlock.internal.aop.key.MethodDescription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/**
 * Warns about locked methods whose lock protects less than their code suggests. They are
 * not rejected, because the same declaration is correct in other applications.
 */
final class ProtectionWarnings {

	private static final Logger logger = LoggerFactory.getLogger(ProtectionWarnings.class);

	private static final List<String> RUNNERS = List.of("org.springframework.boot.ApplicationRunner",
			"org.springframework.boot.CommandLineRunner");

	private ProtectionWarnings() {
	}

	static void check(Method method) {
		if (isRunnerOrFunction(method.getReturnType()) && AnnotatedElementUtils.hasAnnotation(method, Bean.class)) {
			logger.warn("{} locks only the creation of its bean, so the {} that it returns runs without the lock."
					+ " Remove the annotation, and call redlock.run or a locked method of another bean from that object",
					new MethodDescription(method), method.getReturnType().getSimpleName());
		}
	}

	private static boolean isRunnerOrFunction(Class<?> type) {
		return type.isAnnotationPresent(FunctionalInterface.class)
				|| type.getPackageName().equals("kotlin.jvm.functions")
				|| ClassUtils.getAllInterfacesForClassAsSet(type)
					.stream()
					.map(Class::getName)
					.anyMatch(RUNNERS::contains);
	}

}
