/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.Collections;
import java.util.List;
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
import org.springframework.core.env.Environment;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.util.ClassUtils;

/**
 * Reports that the starter's Jedis, which lacks commons-pool2, may have replaced the
 * application's own. A build tool prefers the starter's declaration to one in a more
 * distant module, and Spring Boot then silently creates no connection factory.
 * <p>
 * The startup fails only if that would move caches or sessions out of Redis. Otherwise,
 * this class only warns, because an application can also set {@code spring.data.redis.*}
 * for another client, such as Redisson.
 *
 * @param environment the source of the properties
 */
record DisplacedJedisCheck(Environment environment) implements BeanFactoryPostProcessor {

	static final String REDIS_SESSIONS = "org.springframework.session.data.redis.RedisSessionRepository";

	private static final Logger logger = LoggerFactory.getLogger(DisplacedJedisCheck.class);

	private static final String PROBLEM = "spring.data.redis.* has an address, but Spring Boot has created no Redis connection."
			+ " The Redlock starter's Jedis has no commons-pool2, and can replace the Jedis of another module.";

	private static final String ACTION = "If your application uses Jedis, declare redis.clients:jedis in the module"
			+ " that builds the application.";

	private static final List<String> ADDRESSES = List.of("host", "port", "url", "sentinel", "cluster",
			"masterreplica");

	/** A bean that exists if Spring Boot's Redis auto-configuration is active. */
	private static final String REDIS_MARKER = "redisConnectionDetails";

	/** A bean that exists if Spring Boot selects the cache provider. */
	private static final String CACHE_MARKER = "cacheAutoConfigurationValidator";

	@Override
	public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
		Predicate<String> present = (name) -> ClassUtils.isPresent(name, beans.getBeanClassLoader());
		if (!present.test(NodeDriver.JEDIS) || present.test("org.apache.commons.pool2.ObjectPool")
				|| !lacksConfiguredConnection(beans)) {
			return;
		}
		if (!isTest(beans)) {
			if (present.test(REDIS_SESSIONS)) {
				throw new RedlockConfigurationException(PROBLEM + " Sessions would not be stored in Redis.",
						ACTION + " Otherwise, remove the address or spring-session-data-redis.");
			}
			if (beans.containsBean(CACHE_MARKER) && !this.environment.containsProperty("spring.cache.type")) {
				throw new RedlockConfigurationException(PROBLEM + " Caches would not be stored in Redis.",
						ACTION + " Otherwise, set spring.cache.type to your cache provider.");
			}
		}
		logger.warn("{} {}", PROBLEM, ACTION);
	}

	private boolean lacksConfiguredConnection(ConfigurableListableBeanFactory beans) {
		return beans.containsBean(REDIS_MARKER) && names(beans, RedisConnectionFactory.class).isEmpty()
				&& !Collections.disjoint(SpringRedisSettings.names(this.environment), ADDRESSES);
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
