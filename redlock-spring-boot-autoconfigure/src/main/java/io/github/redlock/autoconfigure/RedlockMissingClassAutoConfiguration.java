/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.stream.Stream;

import io.github.redlock.Redlock;
import io.github.redlock.internal.aop.validation.UnproxiedBeans;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;

/**
 * Rejects locked beans if {@link RedlockAutoConfiguration} has backed off because a class
 * is missing. Their methods would otherwise run without a lock. An application without
 * lock annotations still starts.
 */
@AutoConfiguration(after = RedlockAutoConfiguration.class)
@ConditionalOnMissingClass(RedlockMissingClassAutoConfiguration.REQUIRED_CLASS)
@ConditionalOnMissingBean(Redlock.class)
final class RedlockMissingClassAutoConfiguration {

	static final String REQUIRED_CLASS = "org.springframework.data.redis.connection.RedisConnectionFactory";

	/** Reject a bean when it is created, before another bean can call it. */
	@Bean(defaultCandidate = false)
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	static BeanFactoryPostProcessor redlockMissingClassPostProcessor() {
		return (beanFactory) -> beanFactory.addBeanPostProcessor(unproxiedBeans());
	}

	/** Reject a lazy or scoped bean at startup if its class is known. */
	@Bean(defaultCandidate = false)
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	static SmartInitializingSingleton redlockMissingClassCheck(ConfigurableListableBeanFactory beanFactory) {
		UnproxiedBeans unproxied = unproxiedBeans();
		return () -> Stream.of(beanFactory.getBeanDefinitionNames())
			.forEach((name) -> unproxied.rejectIfAnnotated(beanFactory, name));
	}

	private static UnproxiedBeans unproxiedBeans() {
		return new UnproxiedBeans("needs Spring Data Redis, whose class " + REQUIRED_CLASS + " cannot be loaded",
				"Remove the exclusion of org.springframework.data:spring-data-redis or of its dependencies, such as"
						+ " spring-tx, from your build");
	}

}
