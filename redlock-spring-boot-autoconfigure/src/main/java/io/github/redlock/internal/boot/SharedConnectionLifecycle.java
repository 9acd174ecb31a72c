/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot;

import org.jspecify.annotations.Nullable;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.Phased;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Stops granting locks just before Spring stops a shared Lettuce factory, and waits
 * briefly for the last holders. A caller that Spring does not stop, such as a task of an
 * {@code ExecutorService}, can acquire a lock after the wait of {@link RedlockLifecycle}.
 * Without its connection, it could not release that lock. The client stays open, so that
 * a holder that needs longer keeps its lock until the lock expires.
 * <p>
 * Other components must be able to lock for as long as the factory runs. This bean
 * therefore has the last phase, and Spring stops it earlier only because it depends on
 * the factory. It is not a {@code SmartLifecycle}, because Spring would count its stop
 * toward the factory's phase, and not wait for one of that phase's own components.
 */
public final class SharedConnectionLifecycle implements Lifecycle, Phased {

	public static final String NAME = "redlockSharedConnectionLifecycle";

	private final ConfigurableApplicationContext context;

	private volatile @Nullable Shared shared;

	public SharedConnectionLifecycle(ConfigurableApplicationContext context) {
		this.context = context;
	}

	/**
	 * Run an action before the given factory ends the connection of the locks. No
	 * signature of a bean may name a type of Spring Data Redis, which can be absent.
	 */
	void beforeStopOf(Object factory, Runnable drain) {
		// With Jedis, Sentinel or a cluster, the locks have connections of their own,
		// which outlive the factory. The factory of a parent context does not stop.
		if (factory instanceof LettuceConnectionFactory lettuce && !lettuce.isRedisSentinelAware()
				&& !lettuce.isClusterAware()) {
			for (String name : this.context.getBeanNamesForType(RedisConnectionFactory.class, false, false)) {
				if (factory.equals(this.context.getBeanFactory().getSingleton(name))) {
					this.shared = new Shared(name, drain);
				}
			}
		}
	}

	/**
	 * Become the factory's last dependent, because Spring stops them in the order of
	 * their registration. Only during the shutdown can no lazy bean follow.
	 */
	void dependOnFactory() {
		Shared factory = this.shared;
		if (factory != null) {
			this.context.getBeanFactory().registerDependentBean(factory.beanName, NAME);
		}
	}

	@Override
	public void start() {
	}

	/** Act only if the context is closing, because a stopped one can be restarted. */
	@Override
	public void stop() {
		Shared factory = this.shared;
		if (factory != null && this.context.isClosed()) {
			factory.drain.run();
		}
	}

	@Override
	public boolean isRunning() {
		return true;
	}

	@Override
	public int getPhase() {
		return Integer.MIN_VALUE;
	}

	private record Shared(String beanName, Runnable drain) {

	}

}
