/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.diagnostics;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.internal.redis.driver.NodeDriver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.core.env.Environment;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.util.ClassUtils;

/**
 * Reports that the application has settings in {@code spring.data.redis.*}, but has
 * silently lost its connection. The starter's Jedis, which lacks commons-pool2, can
 * replace the application's own, because a build tool prefers it to a declaration in a
 * more distant module.
 * <p>
 * The startup fails only if that would move caches or sessions out of Redis, because an
 * application can also set these properties for another client, such as Redisson.
 *
 * @param environment the source of the properties
 */
public record LostConnectionCheck(Environment environment) implements BeanFactoryPostProcessor {

	public static final String REDIS_SESSIONS = "org.springframework.session.data.redis.RedisSessionRepository";

	private static final Logger logger = LoggerFactory.getLogger(LostConnectionCheck.class);

	private static final String PROBLEM = "spring.data.redis.* is set, but Spring Boot has created no Redis connection."
			+ " The Redlock starter's Jedis has no commons-pool2, and can replace the Jedis of another module.";

	private static final String ACTION = "If your application uses Jedis, declare redis.clients:jedis in the module that builds the application.";

	private static final List<String> ADDRESSES = List.of("host", "port", "url", "sentinel", "cluster",
			"masterreplica");

	/** A bean that exists if Spring Boot's Redis auto-configuration is active. */
	private static final String REDIS_MARKER = "redisConnectionDetails";

	/** A bean that exists if Spring Boot selects the cache provider. */
	private static final String CACHE_MARKER = "cacheAutoConfigurationValidator";

	@Override
	public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
		Predicate<String> present = (name) -> ClassUtils.isPresent(name, beans.getBeanClassLoader());
		if (present.test(NodeDriver.SPRING_DATA) && present.test(NodeDriver.JEDIS)
				&& !present.test("org.apache.commons.pool2.ObjectPool") && beans.containsBean(REDIS_MARKER)
				&& names(beans, RedisConnectionFactory.class).isEmpty()
				&& !Collections.disjoint(settings(), ADDRESSES)) {
			rejectLocalState(beans);
			logger.warn("{} {}", PROBLEM, ACTION);
		}
	}

	private void rejectLocalState(ConfigurableListableBeanFactory beans) {
		if (isTest(beans)) {
			return;
		}
		if (ClassUtils.isPresent(REDIS_SESSIONS, beans.getBeanClassLoader())) {
			throw new RedlockConfigurationException(PROBLEM + " Sessions would not be stored in Redis.",
					ACTION + " Otherwise, remove the address or spring-session-data-redis.");
		}
		if (beans.containsBean(CACHE_MARKER) && !this.environment.containsProperty("spring.cache.type")) {
			throw new RedlockConfigurationException(PROBLEM + " Caches would not be stored in Redis.",
					ACTION + " Otherwise, set spring.cache.type to your cache provider.");
		}
	}

	/**
	 * Return the names directly below the prefix. As in Spring Boot's own binding, a
	 * value of the prefix itself is ignored. A YAML key has such a value if all of its
	 * children are commented out.
	 */
	private Set<String> settings() {
		return Binder.get(this.environment)
			.bind("spring.data.redis", Bindable.mapOf(String.class, Object.class),
					new IgnoreTopLevelConverterNotFoundBindHandler())
			.orElseGet(Map::of)
			.keySet();
	}

	/**
	 * Return whether the locks are in memory or mocked. Such a test may have removed the
	 * connection on purpose. A bean override exists before any bean is created. The
	 * result of a {@code @Bean} method is not known yet, so it counts as a mock if
	 * Mockito is present.
	 */
	private static boolean isTest(ConfigurableListableBeanFactory beans) {
		boolean mockito = ClassUtils.isPresent("org.mockito.Mockito", beans.getBeanClassLoader());
		return !names(beans, InMemoryNodes.class).isEmpty() || names(beans, Redlock.class).stream()
			.anyMatch((name) -> beans.containsSingleton(name)
					|| (mockito && !beans.isTypeMatch(name, DefaultRedlock.class)));
	}

	private static List<String> names(ConfigurableListableBeanFactory beans, Class<?> type) {
		return List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false));
	}

}
