/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.util.Optional;
import java.util.function.Supplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.FactorySource;
import io.github.redlock.internal.redis.driver.Servers;
import io.github.redlock.internal.redis.jedis.JedisFactorySource;
import io.github.redlock.internal.redis.lettuce.LettuceFactorySource;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.Advised;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.util.ClassUtils;

/**
 * A connection factory of the application, with whose settings the library opens its own
 * connections. A factory that does not allow that is refused. A borrowed connection could
 * stay on a former master, send {@code WAIT} on another socket than the lock, or return
 * to its pool with replies that the application then takes for its own.
 * <p>
 * The target of a Spring proxy is looked up for each connection, because a scope can
 * replace it. This class requires Spring Data Redis. Thread-safe.
 */
final class SharedFactory implements Supplier<ConnectionSource> {

	private static final String UNKNOWN_HOST = "<an address that always leads to the master>";

	private final RedisConnectionFactory factory;

	@GuardedBy("this")
	private @Nullable Object target;

	@GuardedBy("this")
	private @Nullable FactorySource<?> source;

	/**
	 * Check a factory, without contacting its server.
	 * @throws RedlockConfigurationException if the library cannot connect by itself
	 */
	SharedFactory(RedisConnectionFactory factory) {
		this.factory = factory;
		get();
	}

	@Override
	public FactorySource<?> get() {
		Object current = unwrap();
		synchronized (this) {
			if (this.source == null || !current.equals(this.target)) {
				FactorySource<?> next = sourceOf(current, this.factory instanceof Advised);
				if (this.source != null) {
					requireSameDatabase(settingsOf(this.source), settingsOf(next));
				}
				this.source = next;
				this.target = current;
			}
			return this.source;
		}
	}

	private static void requireSameDatabase(@Nullable Servers before, @Nullable Servers after) {
		if (before != null && after != null && before.database() != after.database()) {
			throw new IllegalStateException("The database of the application's Redis connection has changed from "
					+ before.database() + " to " + after.database()
					+ "; stop all instances to apply this change, or a lock can have two holders");
		}
	}

	private Object unwrap() {
		Object current = this.factory;
		try {
			while (current instanceof Advised proxy
					&& proxy.getTargetSource().getTarget() instanceof RedisConnectionFactory inner) {
				current = inner;
			}
			return current;
		}
		catch (Exception ex) {
			throw refusal(this.factory, "the target of its proxy is not available", null, ex);
		}
	}

	private static FactorySource<?> sourceOf(Object factory, boolean proxied) {
		FactorySource<?> source = (factory instanceof LettuceConnectionFactory lettuce)
				? LettuceFactorySource.shared(lettuce, proxied)
				: (factory instanceof JedisConnectionFactory jedis) ? JedisFactorySource.shared(jedis, proxied) : null;
		Optional<String> obstacle = (source != null) ? source.obstacle()
				: Optional.of("it is neither a Jedis or Lettuce factory nor a Spring proxy of one");
		if (source == null || obstacle.isPresent()) {
			throw refusal(factory, obstacle.orElseThrow(), source, null);
		}
		return source;
	}

	private static RedlockConfigurationException refusal(Object factory, String reason,
			@Nullable FactorySource<?> source, @Nullable Exception cause) {
		return new RedlockConfigurationException(
				"Locks cannot share the Redis connection factory " + ClassUtils.getUserClass(factory).getName()
						+ ", because " + reason
						+ ". Without connections of their own, a failover could give them two holders.",
				"""
						List its server as a node, and add its credentials. Check that the server and the database are those to
						which the factory really connects, or a lock can have two holders during the deployment:
						    redlock:
						      nodes:
						        - %s
						With Sentinel or Redis Cluster, replace host and port with sentinel.master and sentinel.nodes, or with
						cluster.nodes. With Redlock.builder(), call node(url). In tests, you can set redlock.mode=in-memory."""
					.formatted(entry(source).replace("\n", "\n          ")),
				cause);
	}

	private static String entry(@Nullable FactorySource<?> source) {
		if (source == null || !(settingsOf(source) instanceof Servers.Standalone server)) {
			return "host: " + UNKNOWN_HOST + "\nport: <its port>\ndatabase: <the factory's database>";
		}
		return (server.address().host().isEmpty() ? "host: " + UNKNOWN_HOST + "\nport: <its port>"
				: "host: \"" + server.address().host() + "\"\nport: " + server.address().port()) + "\ndatabase: "
				+ server.database() + (source.usesTls() ? "\nssl.enabled: true" : "");
	}

	private static @Nullable Servers settingsOf(FactorySource<?> source) {
		try {
			return source.servers();
		}
		catch (RuntimeException _) {
			// A subclass can need a current tenant to answer.
			return null;
		}
	}

	/** See {@link NodeLocation}. */
	String location() {
		Object current = unwrap();
		if (current instanceof LettuceConnectionFactory lettuce && lettuce.getSocketConfiguration() != null) {
			return NodeLocation.of("socket " + lettuce.getSocketConfiguration().getSocket(), lettuce.getDatabase());
		}
		Servers servers = settingsOf(get());
		return (servers != null) ? NodeLocation.of(servers)
				: "an address that " + ClassUtils.getUserClass(current).getName() + " does not reveal";
	}

}
