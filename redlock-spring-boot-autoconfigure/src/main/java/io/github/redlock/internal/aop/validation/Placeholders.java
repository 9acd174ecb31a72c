/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.util.Objects;
import java.util.function.UnaryOperator;

import org.springframework.beans.factory.config.ConfigurableBeanFactory;

/** Resolves placeholders for a check that must not fail for an undefined property. */
final class Placeholders {

	private Placeholders() {
	}

	/** Return a resolver that leaves a text unchanged if a property is not defined. */
	static UnaryOperator<String> of(ConfigurableBeanFactory beanFactory) {
		return (text) -> {
			try {
				return Objects.requireNonNullElse(beanFactory.resolveEmbeddedValue(text), "");
			}
			catch (IllegalArgumentException _) {
				return text;
			}
		};
	}

}
