/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.time.Duration;
import java.util.Optional;

import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import org.slf4j.Logger;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/**
 * Opens connections with a Spring Data Redis factory. A <em>shared</em> factory belongs
 * to the application. A <em>dedicated</em> factory serves one connection, and is
 * destroyed afterward.
 *
 * @param <F> the type of the factory
 */
public abstract class FactorySource<F extends RedisConnectionFactory> extends ConnectionSource {

	private static final Logger logger = BackgroundLogger.of(FactorySource.class);

	private final F factory;

	private final boolean dedicated;

	private final Unwrapper unwrapper;

	protected FactorySource(F factory, boolean dedicated, Unwrapper unwrapper) {
		this.factory = factory;
		this.dedicated = dedicated;
		this.unwrapper = unwrapper;
	}

	public F factory() {
		return this.factory;
	}

	public boolean isDedicated() {
		return this.dedicated;
	}

	@Override
	public DriverConnection open(String node, Purpose purpose, Duration readTimeout) {
		RedisConnection connection = this.factory.getConnection();
		return this.unwrapper.unwrap(this, connection, node, purpose, readTimeout)
			.orElseGet(() -> new SpringDataConnection(connection, this::release));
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

	/**
	 * Finds the driver behind a Spring Data Redis connection. Only the driver's own API
	 * can pipeline scripts and wait for replicas.
	 */
	@FunctionalInterface
	public interface Unwrapper {

		/** Return the driver's connection, unless the driver is hidden or unknown. */
		Optional<DriverConnection> unwrap(FactorySource<?> source, RedisConnection connection, String node,
				Purpose purpose, Duration readTimeout);

	}

}
