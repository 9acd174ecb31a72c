/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.time.Duration;
import java.util.Objects;

import io.github.redlock.RedlockConfigurationException;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ClassUtils;

/**
 * Creates connection sources with one Redis client library. Thread-safe.
 * <p>
 * A purpose-built Redis client would be faster than Jedis or Lettuce with a server on the
 * same machine, but network latency and disk writes remove most of that advantage. The
 * project would also have to maintain its own protocol and TLS code.
 */
public interface NodeDriver {

	/** The name of a class whose presence indicates that Jedis is on the classpath. */
	String JEDIS = "redis.clients.jedis.Connection";

	/** A class that exists if the application has Spring Data Redis. */
	String SPRING_DATA = "org.springframework.data.redis.connection.RedisConnectionFactory";

	/** The name of a class that Jedis 8.0 has added. */
	String JEDIS_8 = "redis.clients.jedis.PushConsumer";

	/**
	 * Create a source without contacting the servers.
	 */
	ConnectionSource create(NodeConnection node, Duration connectTimeout);

	/** Release the resources that the sources share. */
	default void close() {
	}

	/**
	 * Return whether to use Jedis instead of Lettuce.
	 * @param property the name of the node list in messages
	 * @param jedis whether Jedis or Lettuce was requested, or {@code null} to prefer
	 * Jedis
	 * @param classLoader the application's or the library's class loader
	 * @throws RedlockConfigurationException if the library is missing or too old
	 */
	static boolean useJedis(String property, @Nullable Boolean jedis, @Nullable ClassLoader classLoader) {
		boolean hasJedis = ClassUtils.isPresent(JEDIS, classLoader);
		boolean hasLettuce = ClassUtils.isPresent("io.lettuce.core.RedisClient", classLoader);
		boolean useJedis = Objects.requireNonNullElse(jedis, hasJedis || !hasLettuce);
		if (useJedis && !hasJedis) {
			throw new RedlockConfigurationException(property + " is set, but Jedis is not on the classpath.",
					"Add io.github.redlock:redlock-spring-boot-starter or redis.clients:jedis."
							+ " If your Maven POM declares Jedis with the test scope, remove that scope, because it also applies to the starter's Jedis.");
		}
		if (useJedis && !ClassUtils.isPresent(JEDIS_8, classLoader)) {
			throw new RedlockConfigurationException(
					property + " requires Jedis 8.0 or later, but an older version is on the classpath.",
					"Upgrade redis.clients:jedis, or remove the setting that pins its version, such as jedis.version."
							+ " To keep that version, add spring-boot-starter-data-redis and set redlock.client-type=lettuce"
							+ " or, with Redlock.builder(), pass a connection factory for each node.");
		}
		if (!useJedis && !(hasLettuce && ClassUtils.isPresent(SPRING_DATA, classLoader))) {
			throw new RedlockConfigurationException(
					property + " is set, but "
							+ (hasLettuce ? "Spring Data Redis, which configures Lettuce," : "Lettuce")
							+ " is not on the classpath.",
					"Add org.springframework.boot:spring-boot-starter-data-redis. To use Jedis instead, remove"
							+ " redlock.client-type, and do not exclude Jedis from the Redlock starter.");
		}
		return useJedis;
	}

}
