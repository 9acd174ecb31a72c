/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.util.function.UnaryOperator;

import io.github.redlock.internal.aop.LockedBeans;
import io.github.redlock.internal.aop.selfinvocation.SelfInvocationCheck;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Runs the {@link SelfInvocationCheck} during AOT processing, because a native image has
 * no class files to read. Placeholders stay unresolved, because their values can differ
 * at runtime.
 */
final class SelfInvocationAotProcessor implements BeanFactoryInitializationAotProcessor {

	@Override
	public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
			ConfigurableListableBeanFactory beanFactory) {
		if (beanFactory.getBeanNamesForType(ProxyValidator.class, true, false).length > 0) {
			SelfInvocationCheck.check(LockedBeans.definitions(beanFactory), UnaryOperator.identity());
		}
		return null;
	}

}
