/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.List;

import io.github.redlock.internal.redis.driver.NodeDriver;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;
import org.springframework.util.ClassUtils;

/**
 * Registers the resources and reflection hints that a native image requires.
 */
final class RedlockRuntimeHints implements RuntimeHintsRegistrar {

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		hints.resources().registerPattern("io/github/redlock/internal/redis/script/*.lua");
		hints.resources().registerPattern("io/github/redlock/jdbc/*.sql");
		// These Jedis classes are looked up by name.
		for (String name : List.of(NodeDriver.JEDIS, NodeDriver.JEDIS_6)) {
			hints.reflection().registerTypeIfPresent(classLoader, name, (hint) -> {
			});
		}
		// The settings for one server of an application's Jedis factory are a proxy.
		TypeReference settings = TypeReference
			.of("org.springframework.data.redis.connection.jedis.JedisClientConfiguration");
		hints.proxies().registerJdkProxy(settings);
		hints.reflection().registerType(settings, MemberCategory.INVOKE_PUBLIC_METHODS);
		// Spring Boot finds this method by reflection, to bind
		// redlock.nodes=a:6379,b:6379.
		hints.reflection()
			.registerMethod(ClassUtils.getMethod(RedlockProperties.Node.class, "of", String.class),
					ExecutableMode.INVOKE);
		// An observed cron task names this method if it cannot find its own.
		hints.reflection().registerType(Runnable.class, MemberCategory.INVOKE_PUBLIC_METHODS);
	}

}
