/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.entities;

import java.util.Objects;

import org.hibernate.bytecode.enhance.spi.DefaultEnhancementContext;
import org.hibernate.bytecode.enhance.spi.Enhancer;
import org.hibernate.bytecode.enhance.spi.UnloadedField;
import org.hibernate.bytecode.internal.BytecodeProviderInitiator;

import org.springframework.core.OverridingClassLoader;

/** Loads the {@link Mappings} as Hibernate's build plugins would have enhanced them. */
final class EnhancingLoader extends OverridingClassLoader {

	private final Enhancer enhancer = BytecodeProviderInitiator.buildDefaultBytecodeProvider()
		.getEnhancer(new DefaultEnhancementContext() {

			@Override
			public boolean doBiDirectionalAssociationManagement(UnloadedField field) {
				return false;
			}

		});

	EnhancingLoader() {
		super(Mappings.class.getClassLoader());
	}

	@Override
	protected boolean isEligibleForOverriding(String name) {
		return name.startsWith(Mappings.class.getName());
	}

	@Override
	protected byte[] transformIfNecessary(String name, byte[] bytes) {
		return Objects.requireNonNullElse(this.enhancer.enhance(name, bytes), bytes);
	}

}
