/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.diagnostics;

import java.util.List;

import ch.qos.logback.classic.Level;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.StubClassLoader;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.RedisConnectionFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/**
 * Tests the decision of {@link LostConnectionCheck}. The compatibility tests show it with
 * real dependencies, and so check the names of Spring Boot's beans.
 */
class LostConnectionCheckTests {

	private static final String POOL = "org.apache.commons.pool2";

	private static final String SPRING_DATA = "org.springframework.data.";

	private final ApplicationContextRunner slice = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class))
		.withClassLoader(new FilteredClassLoader(POOL))
		.withPropertyValues("redlock.nodes=127.0.0.1:1");

	private final ApplicationContextRunner plain = this.slice.withBean("redisConnectionDetails", Object.class);

	@ParameterizedTest
	@ValueSource(strings = { "host=a", "port=1", "url=redis://a", "sentinel.master=a", "cluster.nodes[0]=a:1",
			"masterreplica.nodes=a:1" })
	void rejectsCachesWithoutTheirConnection(String address) {
		assertRejected(caching(this.plain).withPropertyValues("spring.data.redis." + address), "Caches");
	}

	@Test
	void rejectsSessionsWithoutTheirConnection() {
		assertRejected(
				addressed(this.plain).withClassLoader(
						new StubClassLoader("org.springframework.session.data.redis.RedisSessionRepository", POOL)),
				"Sessions");
	}

	@Test
	void onlyWarnsIfNothingMovesOutOfRedis() {
		assertThat(warnings(addressed(this.plain))).singleElement().asString().contains("declare redis.clients:jedis");
		assertThat(warnings(caching(addressed(this.plain)).withPropertyValues("spring.cache.type=caffeine")))
			.hasSize(1);
	}

	@Test
	void testsStartWithoutConnection() {
		ApplicationContextRunner displaced = caching(addressed(this.plain));
		assertThat(warnings(displaced.withPropertyValues("redlock.mode=in-memory"))).hasSize(1);
		assertThat(warnings(displaced
			.withInitializer((context) -> context.getBeanFactory().registerSingleton("redlock", mock(Redlock.class)))))
			.hasSize(1);
		assertThat(warnings(displaced.withBean(Redlock.class, () -> mock(Redlock.class)))).hasSize(1);
		assertThat(warnings(caching(addressed(this.slice)))).isEmpty();
	}

	@Test
	void ignoresApplicationThatHasLostNoConnection() {
		ApplicationContextRunner caching = caching(this.plain);
		assertThat(warnings(caching.withPropertyValues("spring.data.redis.repositories.enabled=false"))).isEmpty();
		assertThat(warnings(addressed(caching).withClassLoader(getClass().getClassLoader()))).isEmpty();
		assertThat(warnings(
				addressed(caching).withBean(RedisConnectionFactory.class, () -> mock(RedisConnectionFactory.class))))
			.isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "unused" })
	void ignoresValueOfPrefixItself(String value) {
		assertThat(warnings(caching(this.plain).withPropertyValues("spring.data.redis=" + value))).isEmpty();
	}

	@Test
	void ignoresApplicationWithoutSpringDataRedis() {
		assertThat(warnings(caching(addressed(this.slice.withClassLoader(new FilteredClassLoader(SPRING_DATA))))))
			.isEmpty();
	}

	private static ApplicationContextRunner addressed(ApplicationContextRunner runner) {
		return runner.withPropertyValues("spring.data.redis.host=redis");
	}

	private static ApplicationContextRunner caching(ApplicationContextRunner runner) {
		return runner.withBean("cacheAutoConfigurationValidator", Object.class);
	}

	private static void assertRejected(ApplicationContextRunner runner, String data) {
		runner.run((context) -> assertThat(context).getFailure()
			.hasMessageContaining(data + " would not be stored in Redis")
			.isInstanceOfSatisfying(RedlockConfigurationException.class,
					(ex) -> assertThat(ex.getAction()).contains("declare redis.clients:jedis")));
	}

	private static List<String> warnings(ApplicationContextRunner runner) {
		return LogCapture.during(LostConnectionCheck.class.getName(), Level.WARN,
				() -> runner.run((context) -> assertThat(context).hasNotFailed()));
	}

}
