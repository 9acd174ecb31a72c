/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example;

import java.io.IOException;
import java.util.Collections;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.ClassUtils;

/** An application that takes no lock. It prints one line for each fact that the starter must not change. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class Probe {

	public static void main(String[] args) throws IOException, ReflectiveOperationException {
		try (ConfigurableApplicationContext context = SpringApplication.run(Probe.class, args)) {
			for (String name : context.getBeanDefinitionNames()) {
				System.out.println("bean " + name + " " + ClassUtils.getUserClass(context.getType(name)).getName()
					.replaceAll("\\$(\\$Lambda|Proxy).*", ""));
				// A bean that has lost an advisor can still have the same class.
				Object bean = context.getBeanFactory().getSingleton(name);
				for (; bean instanceof Advised proxy; bean = AopProxyUtils.getSingletonTarget(bean)) {
					for (Advisor advisor : proxy.getAdvisors()) {
						System.out.println("advisor " + name + " " + advisor.getClass().getName());
					}
				}
			}
			ConditionEvaluationReport.get(context.getBeanFactory()).getConditionAndOutcomesBySource()
				.forEach((source, outcomes) -> System.out.print(outcomes.isFullMatch() ? "configuration " + source + "\n" : ""));
			// Spring Boot warns in every test if there are several.
			System.out.println("copies of org.json "
					+ Collections.list(Probe.class.getClassLoader().getResources("org/json/JSONObject.class")).size());
			if (context.containsBean("redisConnectionFactory")) {
				Object factory = context.getBean("redisConnectionFactory");
				System.out.println("client " + factory.getClass().getMethod("getClientConfiguration").invoke(factory).getClass());
			}
		}
	}

	/** Caching registers an auto-proxy creator, which would hide the effect of the starter's. */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnProperty(name = "caching", matchIfMissing = true)
	@EnableCaching
	static class Caching {

	}

}
