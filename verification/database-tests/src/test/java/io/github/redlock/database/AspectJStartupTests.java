/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.ArrayList;
import java.util.List;

import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.aspectj.annotation.AnnotationAwareAspectJAutoProxyCreator;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the library's post-processors create no advisor early if AspectJ is present,
 * as it is with JPA. Unlike other auto-proxy creators, AspectJ's looks up all advisors
 * before it instantiates a bean, unless the declared type is AOP infrastructure.
 */
class AspectJStartupTests {

	/** The singletons that exist when Spring has registered the post-processors. */
	private final List<String> early = new ArrayList<>();

	@ParameterizedTest
	@ValueSource(strings = { "redlock.fencing.jdbc.enabled=true", "redlock.fencing.jdbc.enabled=false", "unrelated=1" })
	void postProcessorsCreateNoAdvisor(String fencing) {
		new ApplicationContextRunner(Context::new)
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class,
					DistributedLockAutoConfiguration.class, AopAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory", fencing)
			.run((context) -> {
				assertThat(context).hasSingleBean(AnnotationAwareAspectJAutoProxyCreator.class)
					.hasBean("distributedLockAdvisor");
				assertThat(this.early).contains("distributedLockProxyValidator")
					.doesNotContain("distributedLockAdvisor");
			});
	}

	private final class Context extends AnnotationConfigApplicationContext {

		/** Spring calls this method directly after registering the post-processors. */
		@Override
		protected void initMessageSource() {
			AspectJStartupTests.this.early.addAll(List.of(getBeanFactory().getSingletonNames()));
			super.initMessageSource();
		}

	}

}
