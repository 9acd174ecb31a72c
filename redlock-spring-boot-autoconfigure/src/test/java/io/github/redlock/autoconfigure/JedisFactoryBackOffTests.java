/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the decision of {@link JedisFactoryBackOff}. The compatibility tests show its
 * effect on Spring Boot 3.5.
 */
class JedisFactoryBackOffTests {

	private static final String BOOT_3_CLASS = "org.springframework.boot.autoconfigure.data.redis.RedisAutoConfiguration";

	@ParameterizedTest
	@CsvSource({ "io.lettuce org.json, other, true", "io.lettuce org.json, spring.data.redis.host=a, false",
			"io.lettuce org.json, spring.data.redis.password=a, false",
			"io.lettuce org.json, spring.data.redis=unused, true",
			"io.lettuce org.json, spring.cache.type=redis, false",
			"io.lettuce org.json, spring.cache.type=${unset:Redis }, false",
			"io.lettuce org.json, spring.data.redis.repositories.enabled=true, false",
			"io.lettuce org.json, spring.data.redis.repositories.enabled=false, true", "org.json, other, false",
			"io.lettuce org.json org.apache.commons.pool2, other, false" })
	void disablesOnlyConnectionThatApplicationHasNotRequested(String missing, String property, boolean disabled) {
		GenericApplicationContext context = new GenericApplicationContext();
		context.setClassLoader(new StubClassLoader(BOOT_3_CLASS, missing.split(" ")));
		context.setEnvironment(new MockEnvironment());
		TestPropertyValues.of(property).applyTo(context);
		new JedisFactoryBackOff().initialize(context);
		assertThat(context.getEnvironment().containsProperty("spring.data.redis.client-type")).isEqualTo(disabled);
	}

	@Test
	void keepsConnectionForRedisSessions() {
		GenericApplicationContext context = new GenericApplicationContext();
		context.setClassLoader(new StubClassLoader(DisplacedJedisCheck.REDIS_SESSIONS,
				new StubClassLoader(BOOT_3_CLASS, "io.lettuce", "org.json")));
		new JedisFactoryBackOff().initialize(context);
		assertThat(context.getEnvironment().containsProperty("spring.data.redis.client-type")).isFalse();
	}

}
