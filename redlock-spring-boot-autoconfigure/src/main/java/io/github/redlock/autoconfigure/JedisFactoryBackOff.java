/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.github.redlock.internal.redis.driver.NodeDriver;

import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Keeps Spring Boot 3.5 from configuring a Jedis connection to {@code localhost} for an
 * application that has not asked for one. That happens if the starter supplies Jedis and
 * another library, such as DBCP2, supplies commons-pool2. The starter's Jedis is
 * recognized by its missing JSON libraries.
 */
final class JedisFactoryBackOff implements ApplicationContextInitializer<ConfigurableApplicationContext> {

	static final List<String> CAUSES = List.of(
			"org.springframework.boot.autoconfigure.data.redis.RedisAutoConfiguration",
			"org.apache.commons.pool2.ObjectPool", NodeDriver.JEDIS);

	/** The copy of {@code org.json} in Spring Boot's test starter has no such class. */
	static final List<String> JSON_LIBRARIES = List.of("org.json.JSONPointer", "com.google.gson.Gson");

	@Override
	public void initialize(ConfigurableApplicationContext context) {
		Predicate<String> present = (name) -> ClassUtils.isPresent(name, context.getClassLoader());
		if (CAUSES.stream().allMatch(present) && !JSON_LIBRARIES.stream().allMatch(present)
				&& !present.test("io.lettuce.core.RedisClient") && !present.test(DisplacedJedisCheck.REDIS_SESSIONS)
				&& !requestsConnection(context.getEnvironment())) {
			// Select the driver that is absent.
			context.getEnvironment()
				.getPropertySources()
				.addLast(new MapPropertySource("redlock", Map.of("spring.data.redis.client-type", "lettuce")));
		}
	}

	/**
	 * Return whether any property configures or needs a connection. Unlike in
	 * {@link DisplacedJedisCheck}, an address is not required, because an application
	 * that only sets a password for {@code localhost} must keep its connection.
	 */
	private static boolean requestsConnection(Environment environment) {
		return SpringRedisSettings.names(environment).stream().anyMatch((name) -> !name.equals("repositories"))
				|| "true".equalsIgnoreCase(environment.getProperty("spring.data.redis.repositories.enabled"))
				|| "redis".equalsIgnoreCase(environment.getProperty("spring.cache.type", "").strip());
	}

}
