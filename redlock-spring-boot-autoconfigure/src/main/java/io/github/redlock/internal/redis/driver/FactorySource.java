/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.lang.reflect.Method;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import org.slf4j.Logger;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.Lifecycle;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Opens connections with a Spring Data Redis factory. A <em>shared</em> factory belongs
 * to the application, so its own connections are never borrowed. A <em>dedicated</em>
 * factory serves one connection, and is destroyed afterward.
 *
 * @param <F> the type of the factory
 */
public abstract class FactorySource<F extends RedisConnectionFactory & Lifecycle> extends ConnectionSource {

	private static final Logger logger = BackgroundLogger.of(FactorySource.class);

	private final F factory;

	private final boolean dedicated;

	private final boolean replaceable;

	/**
	 * Create a source.
	 * @param replaceable whether another factory takes over once this one has stopped
	 */
	protected FactorySource(F factory, boolean dedicated, boolean replaceable) {
		this.replaceable = replaceable;
		this.factory = factory;
		this.dedicated = dedicated;
	}

	protected F factory() {
		return this.factory;
	}

	protected boolean isDedicated() {
		return this.dedicated;
	}

	/**
	 * Return whether the factory's class, unlike the given class of Spring Data Redis,
	 * declares a method whose name matches a pattern.
	 */
	protected boolean overrides(Class<?> base, String names) {
		for (Class<?> type = ClassUtils.getUserClass(this.factory); type != base; type = type.getSuperclass()) {
			if (Stream.of(type.getDeclaredMethods())
				.map(Method::getName)
				.anyMatch((name) -> name.matches(names)
						&& ReflectionUtils.findMethod(base, name, (Class<?>[]) null) != null)) {
				return true;
			}
		}
		return false;
	}

	/**
	 * Return why the library cannot open connections of its own with a shared factory, if
	 * that is so. This method does not contact the server.
	 */
	public abstract Optional<String> obstacle();

	/**
	 * Return the settings of the factory for a message. A subclass may ignore them.
	 */
	public Servers servers() {
		Servers several = (cluster() != null) ? cluster() : sentinels();
		return (several != null) ? several
				: new Servers.Standalone(address(), database(), Servers.Credentials.of(null, null));
	}

	/** Return the address of a standalone factory, with an empty host if it has none. */
	protected abstract Address address();

	protected abstract int database();

	@Override
	public BooleanSupplier watchReplacement() {
		return (this.replaceable && this.factory.isRunning()) ? () -> !this.factory.isRunning()
				: super.watchReplacement();
	}

	@Override
	public void release() {
		if (this.dedicated && this.factory instanceof DisposableBean disposable) {
			try {
				disposable.destroy();
			}
			catch (Exception ex) {
				logger.debug("Failed to destroy a connection factory", ex);
			}
		}
	}

}
