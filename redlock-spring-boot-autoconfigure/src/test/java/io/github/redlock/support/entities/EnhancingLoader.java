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

/** Loads classes as Hibernate's build plugins would have enhanced them. */
public final class EnhancingLoader extends OverridingClassLoader {

	private final Enhancer enhancer = BytecodeProviderInitiator.buildDefaultBytecodeProvider()
		.getEnhancer(new DefaultEnhancementContext() {

			@Override
			public boolean doBiDirectionalAssociationManagement(UnloadedField field) {
				return false;
			}

		});

	private final String prefix;

	/** Create a loader for the classes whose names begin with the prefix. */
	public EnhancingLoader(String prefix) {
		super(EnhancingLoader.class.getClassLoader());
		this.prefix = prefix;
	}

	@Override
	protected boolean isEligibleForOverriding(String name) {
		return name.startsWith(this.prefix);
	}

	@Override
	protected byte[] transformIfNecessary(String name, byte[] bytes) {
		return Objects.requireNonNullElse(this.enhancer.enhance(name, bytes), bytes);
	}

}
