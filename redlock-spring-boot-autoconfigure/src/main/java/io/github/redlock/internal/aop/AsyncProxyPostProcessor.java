/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.util.List;

import io.github.redlock.internal.client.Proxies;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Reports the proxies around a locking proxy to {@link AsyncAdvice}. A check at the end
 * of the startup would come too late for the events that Spring Modulith republishes.
 */
public final class AsyncProxyPostProcessor implements BeanPostProcessor, AopInfrastructureBean {

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (bean instanceof Advised outermost) {
			List<Advised> proxies = Proxies.nested(outermost);
			for (int i = 1; i < proxies.size(); i++) {
				for (Advisor advisor : proxies.get(i).getAdvisors()) {
					if (advisor instanceof DistributedLockAdvisor lock) {
						proxies.subList(0, i).forEach(lock.asyncAdvice()::recordOuterProxy);
					}
				}
			}
		}
		return bean;
	}

}
